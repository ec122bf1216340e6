package io.lockservice;

import io.lockservice.spi.Current;
import java.time.Duration;

/**
 * Represents a lock that has been acquired, until the lock is released. A hold is not tied to a thread, and is thread-safe.
 *
 * <p>The lock can be lost in three ways, and a loss is permanent:
 *
 * <ul>
 *   <li>The client cannot renew its lease in time. The client reports the loss before another process can acquire the lock.
 *   <li>An operator releases the lock. Another process may acquire the lock before this client detects the loss.
 *   <li>The {@linkplain LockOption#maxHold maximum hold time} that the application has set elapses.
 * </ul>
 *
 * <p>The client requests a graceful <em>stop</em> when it shuts down, when the process leaves an election, when a leader steps down, and
 * when a shard is reassigned. During a stop, the application keeps the lock while it finishes its work. {@link #isHeld},
 * {@link #remaining}, {@link #waitLost} and {@link #onLost} report a stop in the same way as a loss, so that one check handles both. Use
 * {@link #state} to distinguish a stop from a loss.
 *
 * <p>Close the hold even if the lock was lost. The client never releases a lock under running code, so it may keep renewing a lost lock
 * until you close the hold.
 *
 * <p>Send the {@link #token} with each write, so that the protected resource can reject writes from a former holder. Checking
 * {@link #isHeld} is not enough, because the process may pause between the check and the write, and lose the lock during that pause.
 */
public interface Hold extends AutoCloseable {
    /**
     * Returns the hold of the innermost method with {@link Locked} or {@link Once} that the calling thread is in. Do not close this hold.
     *
     * @throws IllegalStateException if the thread is in no such method
     */
    static Hold current() {
        return Current.HOLDS
                .orElseThrow(() -> new IllegalStateException("this thread is not in a method with @Locked or @Once."
                        + " These annotations apply only to calls that come from outside the Spring bean"))
                .getLast();
    }

    /** Returns the name of the lock, as it was requested. */
    String name();

    /**
     * Returns the fencing token, which is larger than the token of every earlier exclusive hold. The resource that the lock protects should
     * reject any token that is smaller than the largest token it has seen.
     */
    long token();

    /**
     * Returns the sequencer, an opaque string that the cell can use to verify that this lock is still held. Pass the sequencer to another
     * process so that the process can fence its writes with {@link WriteOption#fencedBy(String)}.
     *
     * <p>A hold of {@linkplain LockService#lockAll several locks} returns an invalid sequencer once the client knows that one of those
     * locks has been lost or released.
     */
    String sequencer();

    /**
     * Returns whether the lock is currently held. This method compares the lease with the local clock and sends no request, so it
     * immediately detects a lease that expired while the process was paused. Once it has returned false, it always returns false.
     */
    boolean isHeld();

    /**
     * Returns the state of this hold. For example, you can use the state to skip an unfenced final write after the lock was lost. Like
     * {@link #isHeld}, this method sends no request.
     */
    HoldState state();

    /**
     * Gives up leadership, but keeps the process in the election. This method requests a stop and returns immediately. When the callback
     * has returned, the client releases the lock, pauses for up to half a second, and joins the back of the queue. Any exception that the
     * callback throws after this call is only logged.
     *
     * <p>If no other candidate is waiting, this process is elected again. Any thread may call this method. It has no effect unless the
     * state is {@link HoldState#HELD}.
     *
     * @throws IllegalStateException if this hold does not belong to an election or a shard
     */
    default void stepDown() {
        throw new IllegalStateException(name() + " is not the lock of an election or a shard; close the hold instead");
    }

    /** Returns how long {@link #isHeld} will keep returning true if the lease is not renewed again. */
    Duration remaining();

    /**
     * Blocks until the lock is lost, the hold is closed, or the timeout elapses. Use this method instead of {@code Thread.sleep} while you
     * hold the lock.
     *
     * <p>Inside {@link LeaderWork#lead} and {@link JobWork#run}, this method clears the interrupt that was caused by the loss or stop that it reports, and returns
     * true instead of throwing an exception.
     *
     * @return true if the lock was lost or the hold was closed, or false if the timeout elapsed first
     */
    boolean waitLost(Duration timeout) throws InterruptedException;

    /** Blocks until the lock is lost or the hold is closed. */
    void waitLost() throws InterruptedException;

    /**
     * Runs {@code listener} on one of the client's threads when the lock is lost, or immediately if the lock has already been lost.
     * Releasing the lock with {@link #close} does not count as losing it.
     */
    void onLost(Runnable listener);

    /**
     * Releases the lock. If the cell does not respond, this method waits for at most about 2 s. On an event loop, it starts the release but
     * does not wait. If the cell has not confirmed the release, the client retries it in the background. Calling this method again has no
     * effect.
     *
     * @throws LockLostException if the lock was lost before this call, which means that some of your work may have run without the lock.
     *     Also thrown if the application has observed a request to stop, because its work may be incomplete. The exception message and
     *     {@link #state} tell you which of the two happened
     */
    @Override
    void close();
}
