package io.lockservice.client.service;

import io.lockservice.LockOption;
import io.lockservice.api.LockMode;
import io.lockservice.client.coordination.DistributedSemaphore;
import io.lockservice.client.election.Campaign;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.lock.LockWait;
import io.lockservice.client.protocol.Checked;
import io.lockservice.client.time.Lease;
import io.lockservice.spi.Options;
import java.util.List;

/**
 * What a list of {@link LockOption}s asks for.
 *
 * @param permits 0 unless the name is a semaphore
 * @param endsAt the errors that end a candidacy
 */
record LockKind(LockOptions options, int permits, boolean isReentrant, Campaign.EndsAt endsAt, long stopMs) {
    private static final long SHARD_STOP_MS = 30_000;

    /** The calls that take options. */
    enum Use {
        BLOCKING,
        FUTURE,
        SEVERAL,
        ELECTION,
        SHARDS
    }

    /** Each hold is an actor of its own, because it belongs to no thread. Refuses options that do not fit. */
    static LockKind of(List<LockOption> given, Use use) {
        LockOptions options = LockOptions.exclusive().withOwnActor();
        int permits = 0;
        long stopMs = use == Use.SHARDS ? SHARD_STOP_MS : 0;
        boolean leads = use == Use.ELECTION || use == Use.SHARDS;
        for (LockOption each : given) {
            if (each instanceof Options.Shared) {
                require(!leads, "an election has one leader, so its lock cannot be shared");
                options = options.withMode(LockMode.SHARED);
            } else if (each instanceof Options.Note note) {
                options = options.withNote(note.text());
            } else if (each instanceof Options.LockDelay delay) {
                options = options.withLockDelayMs(Checked.wait(delay.delay()).toMillis());
            } else if (each instanceof Options.Permits semaphore) {
                require(
                        use == Use.BLOCKING || use == Use.FUTURE,
                        "permits is an option of lock, tryLock and requestLock");
                require(
                        !given.contains(LockOption.shared()) && !given.contains(LockOption.reentrant()),
                        "a permit can be neither shared nor reentrant");
                permits = DistributedSemaphore.checkedPermits(semaphore.count());
            } else if (each instanceof Options.Reentrant) {
                require(
                        use == Use.BLOCKING,
                        "reentrant is an option of lock and tryLock, which know the holder's thread");
            } else if (each instanceof Options.RetryOnError || each == ServiceParts.Option.OUTLAST_REFUSALS) {
                require(leads, "retryOnError is an option of elections; leave it out for a lock");
            } else if (each instanceof Options.StopTimeout stop) {
                require(leads, "stopTimeout is an option of elections and shards; leave it out for a lock");
                stopMs = Checked.wait(stop.timeout()).toMillis();
            } else {
                throw new IllegalArgumentException("this client does not know the option " + each);
            }
        }
        return new LockKind(options, permits, given.contains(LockOption.reentrant()), endsAt(given, use), stopMs);
    }

    private static Campaign.EndsAt endsAt(List<LockOption> given, Use use) {
        if (use == Use.SHARDS || given.contains(ServiceParts.Option.OUTLAST_REFUSALS)) {
            return Campaign.EndsAt.NO_ERROR;
        }
        return given.contains(LockOption.retryOnError()) ? Campaign.EndsAt.REFUSAL : Campaign.EndsAt.ANY_ERROR;
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    LockWait.Wanted wanted(String fullName) {
        return permits == 0
                ? LockWait.Wanted.lock(Checked.nodeName("a lock", fullName), options, Lease::stopMarginMs)
                : DistributedSemaphore.wanted(fullName, permits, options, Lease::stopMarginMs);
    }
}
