package io.lockservice.client.threadlock;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * How long a thread waits for a lock.
 *
 * @param lockNanos how long to wait until others release the lock; {@link Long#MAX_VALUE} for no limit
 * @param nanos the limit for everything, including the cell's answers
 */
record WaitLimits(long lockNanos, long nanos) {
    /** Waits until the lock is held. */
    static final WaitLimits ENDLESS = new WaitLimits(Long.MAX_VALUE, Long.MAX_VALUE);

    /** Does not wait for others. Waits for the cell's answer as long as a replica has by default. */
    static final WaitLimits ONE_ANSWER = new WaitLimits(0, TimeUnit.SECONDS.toNanos(3));

    /** Even a healthy cell may need this long to answer. */
    private static final long LEAST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Waits this long; if the time is zero or less, only for one answer. */
    static WaitLimits of(long time, TimeUnit unit) {
        long nanos = unit.toNanos(time);
        if (nanos <= 0) {
            return ONE_ANSWER;
        }
        // Long.MAX_VALUE is reserved for waits without a limit, which never time out.
        long lockNanos = Math.min(nanos, Long.MAX_VALUE - 1);
        return new WaitLimits(lockNanos, Math.max(lockNanos, LEAST_NANOS));
    }

    boolean isEndless() {
        return lockNanos == Long.MAX_VALUE;
    }

    /** The time left for others to release the lock. */
    Duration lockWait(long elapsedNanos) {
        return Duration.ofNanos(Math.max(0, lockNanos - elapsedNanos));
    }
}
