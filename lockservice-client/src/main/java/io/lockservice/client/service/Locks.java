package io.lockservice.client.service;

import io.lockservice.Leader;
import io.lockservice.LockOption;
import io.lockservice.api.LockMode;
import io.lockservice.client.Pending;
import io.lockservice.client.election.LeaderElection;
import io.lockservice.client.internal.session.SessionKeeper;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.protocol.Checked;
import io.lockservice.spi.Options;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The calls for locks. They all use one session. Confined to the loop. */
record Locks(Calls calls, SessionKeeper sessions) {
    /** A {@code wait} of null has no limit. */
    Pending<ClientHold> lock(String name, @Nullable Duration wait, List<LockOption> given) {
        LockOptions options = wait == null ? options(given) : options(given).waitAtMost(wait);
        return new LockWait(this, Checked.nodeName("a lock", name), options, false).begin();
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
            } else {
                throw new IllegalArgumentException("this client does not know the option " + each);
            }
        }
        return options;
    }
}
