package io.lockservice.client.service;

import io.lockservice.Leader;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import io.lockservice.api.LockMode;
import io.lockservice.client.Pending;
import io.lockservice.client.election.LeaderElection;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.internal.session.SessionKeeper;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.lock.LockWait;
import io.lockservice.client.protocol.Checked;
import io.lockservice.client.time.Lease;
import io.lockservice.spi.Options;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The calls for locks. They all use one session. Confined to the loop. */
record Locks(Calls calls, SessionKeeper sessions) {
    private static final System.Logger LOG = PlainLog.of(LockService.class);

    /** A {@code limit} of null is none. */
    Pending<ClientHold> lock(String name, @Nullable Duration limit, List<LockOption> given) {
        LockOptions options = options(given);
        LockWait wait = new LockWait(sessions, wanted(Checked.nodeName("a lock", name), options), limit, LOG);
        Resource waiting = () -> {
            // The request is withdrawn in the background. The end of the session removes it too.
            wait.cancel(Failures.closed());
            return Future.succeededFuture();
        };
        calls.keep(waiting);
        Future<ClientHold> held = wait.begin()
                .andThen(ended -> calls.forget(waiting))
                .map(lock -> {
                    ClientHold hold = new ClientHold(calls, name, lock, options.lockDelayMs(), null);
                    hold.watch();
                    return hold;
                });
        return new Pending<>(held, waiting::end);
    }

    static LockWait.Wanted wanted(String name, LockOptions options) {
        return LockWait.Wanted.lock(name, options, Lease::stopMarginMs);
    }

    Pending<Optional<Leader>> leader(String name) {
        return new Pending<>(
                LeaderElection.currentLeader(calls.client, Checked.nodeName("an election", name))
                        .map(found -> found.map(each -> new Leader(each.client(), each.note(), each.token()))),
                () -> {});
    }

    /** Each hold is an actor of its own, because it belongs to no thread. */
    static LockOptions options(List<LockOption> given) {
        LockOptions options = LockOptions.exclusive().withOwnActor();
        for (LockOption each : given) {
            if (each instanceof Options.Shared) {
                options = options.withMode(LockMode.SHARED);
            } else if (each instanceof Options.Note note) {
                options = options.withNote(note.text());
            } else if (each instanceof Options.LockDelay delay) {
                options = options.withLockDelayMs(Checked.wait(delay.delay()).toMillis());
            } else if (each instanceof Options.RetryOnError) {
                throw new IllegalArgumentException("retryOnError is an option of elections; leave it out for a lock");
            } else {
                throw new IllegalArgumentException("this client does not know the option " + each);
            }
        }
        return options;
    }
}
