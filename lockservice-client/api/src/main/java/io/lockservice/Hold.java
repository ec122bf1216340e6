package io.lockservice;

import java.time.Duration;

/**
 * An acquired lock, from its grant to its release. It belongs to no thread. Thread-safe.
 *
 * <p>The lock is lost if the client cannot renew its lease in time, or if an operator releases it. The client reports a missed renewal
 * before another program can get the lock, and a forced release only afterwards. A lock that is lost stays lost.
 *
 * <p>Close a lost lock too: the next holder may otherwise wait for up to a second more.
 *
 * <p>The process may be paused between {@link #isHeld} and a write, and lose the lock meanwhile. So send the {@link #token} with each
 * write.
 */
public interface Hold extends AutoCloseable {
    /** Returns the name of the lock, as it was requested. */
    String name();

    /**
     * Returns the fencing token, which is larger than that of every earlier exclusive hold. What the lock protects should refuse tokens
     * that are smaller than the largest it has seen.
     */
    long token();

    /**
     * Returns the sequencer, an opaque string with which the cell can check that this lock is still held. Pass it to another program so
     * that it can fence its writes with {@link WriteOption#fencedBy(String)}.
     */
    String sequencer();

    /**
     * Whether the lock is held now. The method checks the lease against the local clock and sends no request, so it is also right just
     * after a pause of the process. Once false, it stays false.
     */
    boolean isHeld();

    /** Returns how long {@link #isHeld} stays true without another reply of the cell. */
    Duration remaining();

    /**
     * Sleeps until the lock is lost or closed, but at most this long. Use it for the pauses of your work.
     *
     * @return true if the lock is lost or closed, and false after the timeout. Inside {@link LeaderWork#lead}, a loss also interrupts the
     *     thread, but this call then returns true instead of throwing
     */
    boolean waitLost(Duration timeout) throws InterruptedException;

    /** Blocks until the lock is lost or closed. */
    void waitLost() throws InterruptedException;

    /** Runs {@code listener} on a thread of the client when the lock is lost, also if it was lost already. A release is no loss. */
    void onLost(Runnable listener);

    /**
     * Releases the lock, and waits up to 10 s for the cell to confirm. On an event loop, the release starts but this method does not wait.
     * An unconfirmed release is retried in the background. A second call does nothing.
     *
     * @throws LockLostException if the lock was lost before this call, so that the work may have run without it
     */
    @Override
    void close();
}
