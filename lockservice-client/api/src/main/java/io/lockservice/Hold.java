package io.lockservice;

import java.time.Duration;

/**
 * An acquired lock, from its grant to its release. It belongs to no thread. Thread-safe.
 *
 * <p>The lock can be lost in two ways, and a loss is permanent:
 *
 * <ul>
 *   <li>The client cannot renew its lease in time. It reports the loss before another program can get the lock.
 *   <li>An operator releases the lock. Another program may get the lock before this client finds out.
 * </ul>
 *
 * <p>The client requests a <em>stop</em> when it shuts down, when a candidacy ends, when a leader steps down, and when a shard moves. The
 * application keeps the lock while it finishes its work. {@link #isHeld}, {@link #remaining}, {@link #waitLost} and {@link #onLost} report a
 * stop in the same way as a loss, so that one check handles both. {@link #state} tells a stop from a loss.
 *
 * <p>Close the hold even if the lock was lost. Otherwise the next holder may have to wait up to a second longer, plus any lock-delay.
 *
 * <p>Send the {@link #token} with each write, so that the protected resource can reject writes from a former holder. Checking
 * {@link #isHeld} is not enough, because the process may pause between the check and the write, and lose the lock meanwhile.
 */
public interface Hold extends AutoCloseable {
    /** Returns the name of the lock, as it was requested. */
    String name();

    /**
     * Returns the fencing token, which is larger than that of every earlier exclusive hold. The resource that the lock protects should
     * refuse tokens that are smaller than the largest it has seen.
     */
    long token();

    /**
     * Returns the sequencer, an opaque string with which the cell can check that this lock is still held. Pass it to another program so
     * that it can fence its writes with {@link WriteOption#fencedBy(String)}.
     *
     * <p>A hold of {@linkplain LockService#lockAll several locks} returns an invalid sequencer once it knows that one of them has ended.
     */
    String sequencer();

    /**
     * Whether the lock is held now. The method checks the lease against the local clock and sends no request, so it notices at once if the
     * lease ran out while the process was paused. Once the result is false, it stays false.
     */
    boolean isHeld();

    /**
     * Returns the state of this hold, for example to skip an unfenced last write after a loss. Like {@link #isHeld}, this method sends no
     * request. The default implementation cannot tell a stop from a loss, and reports both as {@link HoldState#LOST}.
     */
    default HoldState state() {
        return isHeld() ? HoldState.HELD : HoldState.LOST;
    }

    /**
     * Gives up the leadership, but keeps the program a candidate. This method requests a stop and returns immediately. When the callback has
     * returned, the client releases the lock, pauses for up to half a second, and joins the end of the queue. A callback that
     * outlasts its {@link LockOption#stopTimeout} loses the lock, and an exception that it throws is only logged.
     *
     * <p>If no other candidate is waiting, this program is elected again. Any thread may call this method.
     * It does nothing unless the state is {@link HoldState#HELD}.
     *
     * @throws IllegalStateException if this is not the hold of a leader or a shard
     */
    default void stepDown() {
        throw new IllegalStateException(name() + " is not the lock of an election or a shard; close the hold instead");
    }

    /** Returns how long {@link #isHeld} stays true if the lease is not renewed again. */
    Duration remaining();

    /**
     * Sleeps until the lock is lost or closed, or until the timeout elapses. Use it instead of {@code Thread.sleep} while you hold the
     * lock.
     *
     * <p>Inside {@link LeaderWork#lead}, this method clears the interrupt of the loss or stop that it reports, and returns true instead of
     * throwing.
     *
     * @return true if the lock is lost or closed; false if the timeout elapsed first
     */
    boolean waitLost(Duration timeout) throws InterruptedException;

    /** Blocks until the lock is lost or closed. */
    void waitLost() throws InterruptedException;

    /**
     * Runs {@code listener} on one of the client's threads when the lock is lost, or at once if it is already lost. Releasing the lock with
     * {@link #close} does not count as losing it.
     */
    void onLost(Runnable listener);

    /**
     * Releases the lock, and waits about 2 s at most for a silent cell. On an event loop, the release starts but this method does not wait.
     * An unconfirmed release is retried in the background. A second call does nothing.
     *
     * @throws LockLostException if the lock was lost before this call, so that some of your work may have run without it. Also if the program
     *     has seen a stop, because the work may be incomplete. The message and {@link #state} say which of the two happened
     */
    @Override
    void close();
}
