package io.lockservice.client.election;

/**
 * Called when the leadership of a latch begins and ends. All calls are made in order, one at a time, on a thread that belongs
 * to the latch, and may block. If the leadership ends during {@link #isLeader}, the thread is interrupted.
 */
public interface LatchListener {
    /**
     * Notifies the listener that this program has become the leader. If a listener throws, the latch still calls the remaining listeners,
     * and then gives up the leadership.
     *
     * @param leadership send its token with everything that the leader writes to other systems
     */
    void isLeader(Leadership leadership);

    /**
     * Called when this program no longer leads, once for each call to {@link #isLeader}. The timing guarantees of {@link Candidate#revoked}
     * apply here too.
     */
    void notLeader();
}
