package io.lockservice.client.service;

import io.lockservice.Leader;
import io.lockservice.LockService;
import io.lockservice.client.Pending;
import io.lockservice.client.election.LeaderElection;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.internal.session.SessionKeeper;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.LockWait;
import io.lockservice.client.lock.WaitResult;
import io.lockservice.client.protocol.Checked;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The calls for locks. They all use one session. Confined to the loop. */
record Locks(Calls calls, SessionKeeper sessions) {
    private static final System.Logger LOG = PlainLog.of(LockService.class);

    /** A {@code limit} of null is none. */
    Pending<ClientHold> lock(String name, @Nullable Duration limit, LockKind kind) {
        return waitFor(
                List.of(name),
                kind.wanted(calls.fullName(name)),
                limit,
                lock -> new ClientHold(calls, name, lock, null, kind, null));
    }

    Pending<ClientHold> lockAll(List<String> names, @Nullable Duration limit, LockKind kind) {
        SeveralLocks all =
                new SeveralLocks(names.stream().map(calls::fullName).distinct().toList(), kind.options());
        return waitFor(
                names,
                all.wanted(),
                limit,
                last -> new ClientHold(calls, String.join(", ", names), last, all.take(), kind, null));
    }

    private Pending<ClientHold> waitFor(
            List<String> names,
            LockWait.Wanted wanted,
            @Nullable Duration limit,
            Function<HeldLock, ClientHold> asHold) {
        LockWait wait = new LockWait(sessions, wanted, limit, LOG);
        Resource waiting = () -> {
            // The request is withdrawn in the background. The end of the session removes it too.
            wait.cancel(Failures.closed());
            return Future.succeededFuture();
        };
        calls.keepForCaller(waiting);
        Future<ClientHold> held = wait.begin()
                .andThen(ended -> calls.forget(waiting))
                .compose(result -> result instanceof WaitResult.Busy busy
                        ? Future.failedFuture(
                                new Failures.Busy(requestedName(names, busy.name()), busy.refusal(), null))
                        : result.toLock())
                .map(lock -> {
                    ClientHold hold = asHold.apply(lock);
                    hold.watch();
                    return hold;
                });
        return new Pending<>(held, waiting::end);
    }

    /** A name may begin with the cell's own name or with "local", so this compares the rest. */
    private String requestedName(List<String> names, String absolute) {
        UnaryOperator<String> inCell = name -> name.replaceFirst("^/ls/[^/]*", "");
        return names.stream()
                .filter(each -> inCell.apply(calls.fullName(each)).equals(inCell.apply(absolute)))
                .findFirst()
                .orElse(names.get(0));
    }

    Pending<Optional<Leader>> leader(String name) {
        return new Pending<>(
                LeaderElection.currentLeader(calls.client, Checked.nodeName("an election", calls.fullName(name)))
                        .map(found -> found.map(each -> new Leader(each.client(), each.note(), each.token()))),
                () -> {});
    }
}
