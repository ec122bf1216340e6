package io.lockservice.client.service;

import io.lockservice.LockService;
import io.lockservice.api.LockMode;
import io.lockservice.api.ProblemCode;
import io.lockservice.client.calls.Problems;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.time.Loop;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records which thread holds or waits for which lock, to support reentrant locks and to detect deadlocks within the process. This class
 * must be used only on the client's event loop.
 */
final class LockOwners {
    private static final System.Logger LOG = PlainLog.of(LockService.class);
    private static final long WARN_AFTER_MS = 10_000;

    private final Calls calls;
    private final Map<Key, ClientHold> holds = new HashMap<>();

    /** The requests of the threads that wait without a limit in a database transaction. */
    private final Map<Thread, Request> waitingTransactions = new HashMap<>();

    record Key(Thread thread, String fullName, boolean isPermit) {}

    /**
     * A blocking call that waits for locks.
     *
     * @param selfDeadlock the error message if the thread itself holds one of the locks, and otherwise null
     */
    record Request(
            Thread thread,
            List<String> names,
            List<Key> keys,
            LockMode mode,
            boolean isUnlimitedInTransaction,
            @Nullable String selfDeadlock) {}

    LockOwners(Calls calls) {
        this.calls = calls;
    }

    /** Returns the hold that this call reenters, or null if the call must acquire the lock. */
    @Nullable
    ClientHold reentrantHold(Thread thread, String name, HoldSettings settings) {
        ClientHold hold = settings.isReentrant() ? holds.get(new Key(thread, calls.fullName(name), false)) : null;
        return hold != null && hold.covers(settings.options().mode()) ? hold : null;
    }

    /** Describes a call for {@link #track}. Throws {@code deadlock} if the call has no time limit and could never succeed. */
    Request checkedRequest(Thread thread, List<String> names, boolean isUnlimited, HoldSettings settings) {
        // A thread may hold several permits of one semaphore, so these permits are not recorded.
        List<Key> keys = new ArrayList<>(names.size());
        if (settings.permits() <= 1) {
            names.forEach(each -> keys.add(new Key(thread, calls.fullName(each), settings.permits() > 0)));
        }
        String selfDeadlock = findSelfDeadlock(keys);
        if (isUnlimited && selfDeadlock != null) {
            throw Problems.exception(ProblemCode.DEADLOCK.label(), selfDeadlock);
        }
        Request request = new Request(
                thread,
                names,
                keys,
                settings.options().mode(),
                isUnlimited && settings.isInTransaction(),
                selfDeadlock);
        if (request.isUnlimitedInTransaction() && dependsOn(request, thread, new HashSet<>())) {
            throw Problems.exception(
                    ProblemCode.DEADLOCK.label(),
                    "this transaction would wait for another one, which waits for a lock that this transaction keeps. Retry it, or"
                            + " acquire its locks in one call of lockAll");
        }
        return request;
    }

    /** Records the thread as a waiter until {@code result} completes, and then as the owner of the hold. */
    void track(Request request, Future<ClientHold> result) {
        if (request.isUnlimitedInTransaction()) {
            waitingTransactions.put(request.thread(), request);
        }
        Loop.Timer warning = calls.loop.after(WARN_AFTER_MS, () -> warnIfHoldingOtherLocks(request));
        result.onComplete((hold, _) -> {
            warning.cancel();
            waitingTransactions.remove(request.thread(), request);
            if (hold != null) {
                request.keys().forEach(key -> holds.put(key, hold));
                hold.setOwner(request.thread(), () -> request.keys().forEach(key -> holds.remove(key, hold)));
            }
        });
    }

    /** Logs a possible deadlock. It is not an error, because the application may have passed a hold to another thread. */
    private void warnIfHoldingOtherLocks(Request request) {
        List<String> held = holds.keySet().stream()
                .filter(each -> each.thread().equals(request.thread()))
                .map(Key::fullName)
                .sorted()
                .toList();
        if (!held.isEmpty()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the thread " + request.thread().getName() + " has waited " + WARN_AFTER_MS / 1000 + " s for "
                            + String.join(", ", request.names())
                            + " while it holds " + String.join(", ", held)
                            + ". If another takes them in the opposite order, both wait for ever: use lockAll");
        }
    }

    /**
     * Returns whether {@code request} waits for a lock of {@code thread}, directly or through other transactions. The cell cannot detect
     * such a cycle, because the requests of one session wait in the client's local queue.
     */
    private boolean dependsOn(Request request, Thread thread, Set<Thread> visited) {
        return Stream.concat(Stream.of(thread), waitingTransactions.keySet().stream())
                .filter(holder ->
                        request.keys().stream().anyMatch(key -> blocks(holder, key.fullName(), request.mode())))
                .anyMatch(holder -> holder.equals(thread)
                        || (visited.add(holder)
                                && dependsOn(
                                        Objects.requireNonNull(waitingTransactions.get(holder)), thread, visited)));
    }

    /** Returns whether {@code holder} has the lock in a mode that conflicts with {@code requested}. */
    private boolean blocks(Thread holder, String fullName, LockMode requested) {
        ClientHold hold = holds.get(new Key(holder, fullName, false));
        return hold != null
                && hold.phase().ownsLock()
                && hold.covers(requested == LockMode.SHARED ? LockMode.EXCLUSIVE : LockMode.SHARED);
    }

    /** A hold that an interrupted call has abandoned does not count, because the event loop has closed it before this check runs. */
    private @Nullable String findSelfDeadlock(List<Key> keys) {
        for (Key key : keys) {
            ClientHold earlier = holds.get(key);
            if (earlier != null && earlier.failure() == null && earlier.isOpenIn(key.thread())) {
                return "this thread holds " + key.fullName()
                        + " already, and would wait for itself. Release it first. The call can be"
                        + " LockOption.reentrant(), in the same mode. Coroutines and other tasks that share threads need async()."
                        + " A transaction keeps its locks until it has completed";
            }
        }
        return null;
    }
}
