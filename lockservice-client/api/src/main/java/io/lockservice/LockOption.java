package io.lockservice;

import io.lockservice.spi.Options;
import java.time.Duration;

/** An option for a lock or an election. Create options with the static factory methods. */
public interface LockOption {
    /**
     * Shares the lock with other shared holders, such as readers. A later reader does not overtake a writer in the cell's queue. Not for elections.
     */
    static LockOption shared() {
        return new Options.Shared();
    }

    /** Attaches a note of up to 256 characters to the hold, such as the leader's address. Programs that ask for the holder see the note. */
    static LockOption note(String text) {
        return new Options.Note(text);
    }

    /**
     * Sets the lock-delay, at most a minute: if this holder's lease expires, nobody else gets the lock for that long. This gives the
     * holder's requests in flight time to finish. Use it for resources that cannot check fencing tokens.
     */
    static LockOption lockDelay(Duration delay) {
        return new Options.LockDelay(delay);
    }

    /**
     * Keeps the program a candidate if its work throws. The client logs the error, hands over, pauses for up to 30 s, and queues again. Use
     * it for a service that should always have a leader. Only for elections.
     */
    static LockOption retryOnError() {
        return new Options.RetryOnError();
    }

    /**
     * Makes the name a semaphore, and takes one of its permits: 1 to 1,000. While it is in use, a call with another count fails with
     * {@code permits-differ}. A plain lock of that name excludes no permit.
     */
    static LockOption permits(int count) {
        return new Options.Permits(count);
    }

    /**
     * Lets a thread take a lock that it holds already. The inner hold is a view of the outer one, and only the outer one releases. Pass the
     * option to both calls: the inner one then throws {@link LockLostException} after a loss. A shared lock cannot become exclusive.
     */
    static LockOption reentrant() {
        return new Options.Reentrant();
    }

    /**
     * Sets how long the client waits for a leader's or a shard's callback after it has requested a stop. The first half is the grace
     * period, after which a callback that has not seen the stop is interrupted. If the callback has not returned when the stop
     * timeout expires, the lock is lost. A stop timeout below the client's timeout shortens only the grace period.
     *
     * <p>By default the grace period is half the client's timeout. The client then waits for its timeout, or 30 s for a shard.
     */
    static LockOption stopTimeout(Duration timeout) {
        return new Options.StopTimeout(timeout);
    }
}
