package io.lockservice.client.service;

import io.lockservice.CellException;
import io.lockservice.Hold;
import io.lockservice.LockLostException;
import io.lockservice.LockService;
import io.lockservice.client.Pending;
import io.lockservice.client.internal.lock.LockTarget;
import io.lockservice.client.internal.lock.LockWait;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.internal.session.SessionKeeper;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.WaitResult;
import io.lockservice.client.protocol.Checked;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Acquires locks for a {@link LockService}, and wraps them in a {@link ClientHold}. All locks of the service use one session. This class
 * must be used only on the client's event loop.
 *
 * <p>In each method, {@code thread} is the thread that blocks for the lock, or null for an asynchronous call. A {@code limit} of null means
 * that the call waits indefinitely.
 */
record Locks(Calls calls, SessionKeeper sessions, LockOwners owners) {
    private static final System.Logger LOG = PlainLog.of(LockService.class);

    Locks(Calls calls, SessionKeeper sessions) {
        this(calls, sessions, new LockOwners(calls));
    }

    /** Acquires one lock or permit. A reentrant call for a lock that the thread already holds does not contact the cell. */
    Pending<Hold> lock(@Nullable Thread thread, String name, @Nullable Duration limit, HoldSettings settings) {
        ClientHold outer = thread == null ? null : owners.reentrantHold(thread, name, settings);
        if (outer != null) {
            return reenter(List.of(outer), outer.name());
        }
        return acquire(thread, List.of(name), settings.target(calls.fullName(name)), limit, settings)
                .map(hold -> hold);
    }

    /** Acquires all of these locks or none. A reentrant call acquires only those that the thread does not hold yet. */
    Pending<Hold> lockAll(
            @Nullable Thread thread, List<String> names, @Nullable Duration limit, HoldSettings settings) {
        if (names.isEmpty()) {
            throw new IllegalArgumentException("name at least one lock");
        }
        List<String> missing = new ArrayList<>();
        Set<ClientHold> reentered = new LinkedHashSet<>();
        for (String name : names) {
            ClientHold hold = thread == null ? null : owners.reentrantHold(thread, name, settings);
            if (hold == null) {
                missing.add(name);
            } else {
                reentered.add(hold);
            }
        }
        List<ClientHold> outer = List.copyOf(reentered);
        if (missing.isEmpty()) {
            return reenter(outer, String.join(", ", names));
        }
        requireHeld(outer);
        List<String> fullNames = missing.stream()
                .map(each -> Checked.nodeName("a lock", calls.fullName(each)))
                .distinct()
                .toList();
        Pending<ClientHold> call = acquire(
                thread,
                missing,
                LockTarget.all(fullNames, settings.options(), settings::stopMarginMs),
                limit,
                settings);
        return outer.isEmpty()
                ? call.map(hold -> hold)
                : new Pending<>(
                        call.future().compose(inner -> extend(outer, inner, String.join(", ", names))), call::cancel);
    }

    private static Pending<Hold> reenter(List<ClientHold> outer, String name) {
        requireHeld(outer);
        return Pending.of(NestedHold.of(outer, name, () -> {}));
    }

    private static void requireHeld(List<ClientHold> holds) {
        holds.forEach(each -> each.throwIfFailed(each.failure()));
    }

    /**
     * Combines the reentered holds with the new one, or releases the new one if they were lost during the wait. The new token may fence
     * the resource of a reentered lock only if that lock had no other holder before this grant, so this method asks the cell.
     */
    private static Future<Hold> extend(List<ClientHold> outer, ClientHold inner, String name) {
        return Future.join(outer.stream().map(ClientHold::verify).toList()).transform(_ -> {
            try {
                requireHeld(outer);
            } catch (LockLostException lost) {
                inner.end();
                return Future.failedFuture(lost);
            }
            return Future.succeededFuture(NestedHold.closingLast(
                    Stream.concat(outer.stream(), Stream.of(inner)).toList(), name));
        });
    }

    /**
     * Starts to wait for {@code target}, and wraps the granted locks in a hold. The call fails immediately in two cases: {@code thread} would
     * wait without a limit for a lock that it already holds, or the service has lost a claim. A claim is an ephemeral file with which the
     * application has reserved a name; see {@link Claims}.
     */
    private Pending<ClientHold> acquire(
            @Nullable Thread thread,
            List<String> names,
            LockTarget target,
            @Nullable Duration limit,
            HoldSettings settings) {
        LockOwners.Request owner =
                thread == null ? null : owners.checkedRequest(thread, names, limit == null, settings);
        calls.claims.requireNoneLost();
        LockWait wait = new LockWait(sessions, target, limit, LOG);
        Resource waiting = () -> {
            // This runs if the caller cancels the call or the service closes. It does not wait for the cell to remove
            // the queue entry, because closing the session also removes the entry.
            wait.cancel(Failures.closed());
            return Future.succeededFuture();
        };
        calls.keepForCaller(waiting);
        Future<ClientHold> held = wait.begin()
                .andThen(_ -> calls.lifecycle.forget(waiting))
                .map(result -> {
                    if (result instanceof WaitResult.Busy busy) {
                        throw new Failures.Busy(
                                requestedName(names, busy.name()),
                                busy.refusal(),
                                owner == null ? null : owner.selfDeadlock());
                    }
                    return createHold(names, ((WaitResult.Granted) result).locks(), settings);
                });
        if (owner != null) {
            owners.track(owner, held);
        }
        return new Pending<>(held, waiting::end);
    }

    /**
     * Wraps the granted locks in a hold, or releases them and throws if the service lost a claim during the wait. A claim is an ephemeral
     * file that reserves a name. While a claim is lost, the service rejects lock requests (see {@link Claims}).
     */
    private ClientHold createHold(List<String> names, List<HeldLock> granted, HoldSettings settings) {
        try {
            calls.claims.requireNoneLost();
        } catch (CellException lost) {
            granted.forEach(HeldLock::discard);
            throw lost;
        }
        return ClientHold.create(calls, String.join(", ", names), granted, settings, null);
    }

    /**
     * Returns the entry of {@code names} that refers to the same node as {@code absolute}, or the first entry if none does. The cell
     * reports absolute names, but an error should show the name that the application passed.
     */
    private String requestedName(List<String> names, String absolute) {
        return names.stream()
                .filter(each -> Calls.withoutCell(calls.fullName(each)).equals(Calls.withoutCell(absolute)))
                .findFirst()
                .orElse(names.getFirst());
    }
}
