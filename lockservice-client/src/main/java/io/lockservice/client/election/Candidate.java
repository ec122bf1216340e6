package io.lockservice.client.election;

/**
 * A program that wants to lead. Both methods are called on one thread that belongs to the election, never at the same time, and
 * may block.
 */
public interface Candidate {
    /**
     * This program leads until {@link #revoked()} is called. The method may return at once, or do the leader's work itself: the
     * thread is interrupted when the leadership ends. If the method throws, even an {@link Error}, the leadership is given up.
     *
     * @param leadership send its token with everything that the leader writes to other systems
     * @throws Exception any failure of the leader's work
     */
    void elected(Leadership leadership) throws Exception;

    /**
     * Called when this program must stop leading. Runs once for each call to {@link #elected}, after {@code elected} has returned.
     *
     * <p>Unless the lock was already lost, the leadership ends while the lease still has at least the
     * {@linkplain ElectionOptions#stopMarginMs stop margin} left, so that this method has time to stop the work. Other candidates can then
     * get the lock only after this method has returned or the lease has ended.
     *
     * @throws Exception if stopping fails. The exception is logged, and the lock is released anyway
     */
    void revoked() throws Exception;
}
