package io.lockservice;

import io.lockservice.spi.Options;
import java.time.Duration;

/** An option for a lock or an election. Create options with the static factory methods. */
public interface LockOption {
    /**
     * Acquires the lock in shared mode, so that other shared holders, such as readers, can hold it at the same time. A reader that arrives
     * later does not overtake a writer in the cell's queue. This option is not valid for elections.
     */
    static LockOption shared() {
        return new Options.Shared();
    }

    /**
     * Attaches a note of up to 256 characters to the hold, such as the leader's address. Clients that look up the lock's holder can read
     * the note.
     */
    static LockOption note(String text) {
        return new Options.Note(text);
    }

    /**
     * Sets the lock-delay, which can be at most one minute. If this holder's lease expires, no other client can acquire the lock for that
     * long, which gives the holder's in-flight requests time to finish. Use a lock-delay for resources that cannot check fencing tokens.
     */
    static LockOption lockDelay(Duration delay) {
        return new Options.LockDelay(delay);
    }

    /**
     * Keeps the process in the election if its callback throws an exception. The client logs the exception, hands over leadership, pauses
     * for up to 30 s, and rejoins the queue. Use this option for a service that should always have a leader. It is valid only for
     * elections.
     */
    static LockOption retryOnError() {
        return new Options.RetryOnError();
    }

    /**
     * Gives a registered instance the tag {@code leader} for exactly as long as this candidate holds the election's lock, so that callers
     * can find the leader with DNS or {@link LockService#follow}. This option is valid only for elections.
     *
     * @see #advertise(String, String, String)
     */
    static LockOption advertise(Registration instance) {
        return advertise(instance.service(), instance.id());
    }

    /** Same as {@link #advertise(Registration)}, for an instance that is registered elsewhere or later. */
    static LockOption advertise(String service, String instanceId) {
        return advertise(service, instanceId, Options.Advertise.DEFAULT_TAG);
    }

    /**
     * Gives an instance a tag of 1 to 64 characters for exactly as long as this candidate holds the election's lock. During that time,
     * no other instance of the service has the tag. A caller can still act on an outdated lookup, so the leader must check its hold and
     * fence its writes.
     *
     * <p>The client sets the tag after each grant, before the callback runs. After a temporary error, the candidate hands over leadership
     * and rejoins the queue. If the cell rejects the request, the candidacy ends with that error: for example, {@code permission-denied}
     * if the client may not write the service, or {@code node-exists} if the leader of another election has the tag.
     */
    static LockOption advertise(String service, String instanceId, String tag) {
        return new Options.Advertise(service, instanceId, tag);
    }

    /**
     * Treats the name as a semaphore with {@code count} permits, from 1 to 1,000, and acquires one permit. While the semaphore is in use, a
     * call that specifies a different count fails with {@code permits-differ}. So does an ordinary lock with the same name.
     */
    static LockOption permits(int count) {
        return new Options.Permits(count);
    }

    /**
     * Allows a thread to acquire a lock that it already holds. The inner hold is a view of the outer hold, and only closing the outer hold
     * releases the lock. Pass this option to both calls, so that the inner call throws {@link LockLostException} if the lock has been lost.
     * A shared lock cannot be upgraded to an exclusive lock. With {@link LockService#lockAll}, the call acquires only the locks that the
     * thread does not hold yet.
     */
    static LockOption reentrant() {
        return new Options.Reentrant();
    }

    /**
     * Sets how long a leader callback or a shard callback may take to return after a request to stop. The first half of the stop timeout is
     * the grace period, after which the client interrupts a callback that has not observed the stop. A callback that is still running when
     * the stop timeout expires is interrupted and logged, but keeps its lock. Only {@link #maxHold} ends a hold. A stop timeout that is
     * shorter than the client timeout shortens only the grace period.
     *
     * <p>By default, the grace period is half the client timeout, and the stop timeout is the client timeout, or 30 s for a shard. For a
     * {@linkplain LockService#once job}, the stop timeout is how long a shutdown waits for the run, which it does not interrupt.
     */
    static LockOption stopTimeout(Duration timeout) {
        return new Options.StopTimeout(timeout);
    }

    /**
     * Sets how long before the end of an unrenewed lease the hold reports its loss. This is the time that your code has to stop before
     * another process can acquire the lock. A larger margin gives up the lock after a shorter outage, so consider a longer
     * {@linkplain LockService.Builder#lease lease} as well. The client limits the margin to half of the lease.
     *
     * <p>The default is one second, or a sixth of the lease if that is shorter.
     *
     * @throws IllegalArgumentException if {@code margin} is not positive
     */
    static LockOption stopMargin(Duration margin) {
        if (!margin.isPositive()) {
            throw new IllegalArgumentException("stopMargin must be positive, not " + margin);
        }
        return new Options.StopMargin(margin);
    }

    /**
     * Sets the {@linkplain Shards#setWeight weight} with which a process joins a shard group, from 0 to 65,535. The default is 1. This
     * option is valid only for {@link LockService#ownShards}.
     */
    static LockOption weight(int weight) {
        return new Options.Weight(weight);
    }

    /**
     * Limits how long the lock is held, counted from each grant. When the limit elapses, the lock is lost: the hold reports the loss, and a
     * callback is interrupted. The client releases the lock as soon as your code returns, and one second after the limit at the latest,
     * even if the code is still running. A candidate rejoins the queue when its callback has returned.
     *
     * <p>By default there is no limit. Code that can outlast the limit must {@linkplain Hold#token fence its writes}.
     *
     * @throws IllegalArgumentException if {@code limit} is not positive
     */
    static LockOption maxHold(Duration limit) {
        if (!limit.isPositive()) {
            throw new IllegalArgumentException("maxHold must be positive, not " + limit);
        }
        return new Options.MaxHold(limit);
    }
}
