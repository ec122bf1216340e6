package io.lockservice.client.service;

import io.lockservice.LockOption;
import io.lockservice.api.LockMode;
import io.lockservice.client.coordination.DistributedSemaphore;
import io.lockservice.client.internal.election.Advertisement;
import io.lockservice.client.internal.election.Campaign;
import io.lockservice.client.internal.lock.LockTarget;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.protocol.Checked;
import io.lockservice.client.time.Lease;
import io.lockservice.spi.Options;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The validated {@link LockOption}s of one lock, election or group of shards.
 *
 * @param permits the number of permits if the name is a semaphore, and otherwise 0
 * @param endsAt the errors that end a candidacy
 * @param stopTimeoutMs the option {@link LockOption#stopTimeout}, or 0 if it is not set
 * @param defaultStopMs the default stop timeout of a shard, or 0 for other holds
 * @param maxHoldMs the option {@link LockOption#maxHold}, or 0 if it is not set
 * @param marginMs the option {@link LockOption#stopMargin}, or 0 if it is not set
 * @param weight the weight with which a member joins a shard group
 * @param advertisement the option {@link LockOption#advertise}, or null if it is not set
 * @param bean null unless the candidate is a Spring bean
 */
record HoldSettings(
        LockOptions options,
        int permits,
        boolean isReentrant,
        Campaign.EndsAt endsAt,
        long stopTimeoutMs,
        long defaultStopMs,
        long maxHoldMs,
        long marginMs,
        int weight,
        @Nullable Advertisement advertisement,
        ServiceParts.@Nullable BeanOption bean) {
    private static final long SHARD_STOP_MS = 30_000;
    private static final String TRANSACTION = "transaction-";

    /** The kinds of call, which determine the options that are allowed. */
    enum Use {
        BLOCKING,
        FUTURE,
        SEVERAL,
        FUTURE_OF_SEVERAL,
        ELECTION,
        /** An election that a framework runs for the application. No caller would receive its errors. */
        MANAGED_ELECTION,
        SHARDS,
        JOB
    }

    /**
     * Parses the options. Deadlock detection treats each hold as a separate actor, because a hold is not bound to a thread.
     *
     * @throws IllegalArgumentException if an option does not apply to {@code use}, or conflicts with another option
     */
    static HoldSettings of(List<LockOption> requested, Use use) {
        LockOptions options = LockOptions.exclusive().withOwnActor();
        int permits = 0;
        long stopMs = 0;
        long maxHoldMs = 0;
        long marginMs = 0;
        int weight = 1;
        Advertisement advertisement = null;
        ServiceParts.BeanOption bean = null;
        boolean isElection = use == Use.ELECTION || use == Use.MANAGED_ELECTION || use == Use.SHARDS;
        for (LockOption each : requested) {
            switch (each) {
                case Options.Shared _ -> {
                    require(!isElection, "an election has one leader, so its lock cannot be shared");
                    require(use != Use.JOB, "one host runs a job, so its lock cannot be shared");
                    options = options.withMode(LockMode.SHARED);
                }
                case Options.Note note -> options = options.withNote(note.text());
                case Options.LockDelay delay ->
                    options =
                            options.withLockDelayMs(Checked.wait(delay.delay()).toMillis());
                case Options.Permits semaphore -> {
                    require(
                            use == Use.BLOCKING || use == Use.FUTURE,
                            "permits is an option of lock, tryLock and requestLock");
                    require(
                            !requested.contains(LockOption.shared()) && !requested.contains(LockOption.reentrant()),
                            "a permit can be neither shared nor reentrant");
                    permits = DistributedSemaphore.checkedPermits(semaphore.count());
                }
                case Options.Reentrant _ ->
                    require(
                            use == Use.BLOCKING || use == Use.SEVERAL,
                            "reentrant is an option of lock, tryLock, lockAll and tryLockAll, which know the holder's thread");
                case ServiceParts.BeanOption option -> bean = option;
                case Options.RetryOnError _ ->
                    require(isElection, "retryOnError is an option of elections; leave it out for a lock");
                case Options.StopTimeout stop -> {
                    require(
                            isElection || use == Use.JOB,
                            "stopTimeout is an option of elections, shards and jobs; leave it out for a lock");
                    stopMs = Checked.wait(stop.timeout()).toMillis();
                }
                case Options.MaxHold max ->
                    maxHoldMs = Math.max(1, Checked.wait(max.limit()).toMillis());
                case Options.StopMargin margin ->
                    marginMs = Math.max(1, Checked.wait(margin.margin()).toMillis());
                case Options.Weight share -> {
                    require(use == Use.SHARDS, "weight is an option of ownShards");
                    weight = share.weight();
                }
                case Options.Advertise(String service, String id, String tag) -> {
                    require(isElection && use != Use.SHARDS, "advertise is an option of elect and startCandidacy");
                    require(advertisement == null, "a candidate advertises one instance; pass advertise only once");
                    advertisement = new Advertisement(service, id, tag);
                }
                default -> throw new IllegalArgumentException("this client does not know the option " + each);
            }
        }
        Campaign.EndsAt endsAt = use == Use.SHARDS || use == Use.MANAGED_ELECTION || bean != null
                ? Campaign.EndsAt.NO_ERROR
                : requested.contains(LockOption.retryOnError()) ? Campaign.EndsAt.REJECTION : Campaign.EndsAt.ANY_ERROR;
        return new HoldSettings(
                options,
                permits,
                requested.contains(LockOption.reentrant()),
                endsAt,
                stopMs,
                use == Use.SHARDS ? SHARD_STOP_MS : 0,
                maxHoldMs,
                marginMs,
                weight,
                advertisement,
                bean);
    }

    /**
     * Returns a copy in which the thread's transaction is the actor, so that the cell can detect its deadlocks. Permits are not affected.
     */
    HoldSettings inTransactionOf(Thread thread) {
        LockOptions named = permits == 0 ? options.withActor(TRANSACTION + thread.threadId()) : options;
        return new HoldSettings(
                named,
                permits,
                isReentrant,
                endsAt,
                stopTimeoutMs,
                defaultStopMs,
                maxHoldMs,
                marginMs,
                weight,
                advertisement,
                bean);
    }

    boolean isInTransaction() {
        return options.actor().startsWith(TRANSACTION);
    }

    /** How long a callback may take to see a stop request before the client interrupts it. */
    long graceMs(long timeoutMs) {
        // The interrupt must come before a Spring context with a short timeout stops waiting.
        long defaultMs = bean == null
                ? timeoutMs
                : Math.min(timeoutMs, bean.stopTimeout().toMillis());
        return (stopTimeoutMs > 0 ? stopTimeoutMs : defaultMs) / 2;
    }

    /** How long a callback or a block may run after a stop request before it is overdue. A shutdown waits that long. */
    long stopMs(long timeoutMs) {
        long ownMs = stopTimeoutMs > 0 ? stopTimeoutMs : defaultStopMs;
        return Math.max(timeoutMs, bean == null ? ownMs : bean.stopTimeout().toMillis());
    }

    /** Returns how long before the end of an unrenewed lease the hold reports its loss. */
    long stopMarginMs(long leaseMs) {
        return marginMs > 0 ? Math.min(marginMs, leaseMs / 2) : Lease.stopMarginMs(leaseMs);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    LockTarget target(String fullName) {
        return permits == 0
                ? LockTarget.lock(Checked.nodeName("a lock", fullName), options, this::stopMarginMs)
                : DistributedSemaphore.target(fullName, permits, options, this::stopMarginMs);
    }
}
