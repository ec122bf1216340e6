package io.lockservice;

/**
 * The callback that a process runs while it is the leader of an election. See {@link LockService#elect}.
 *
 * @param <E> the checked exception that the callback throws, if any
 */
@FunctionalInterface
public interface LeaderWork<E extends Exception> extends AnyLeaderWork {
    /**
     * Performs the leader's work. Leadership ends when this method returns or throws an exception, so do not return while other threads are
     * still acting as the leader. If leadership is lost, return promptly. The client closes {@code hold} after this method exits.
     *
     * <p>If the lock is lost, the client interrupts this thread immediately. A request to stop gracefully also interrupts the thread
     * immediately, unless the application has previously checked {@code hold}. In that case, the callback first gets a grace period of half
     * the client timeout, or half of its {@link LockOption#stopTimeout}. Once a method of {@code hold} has reported the stop on this
     * thread, the stop no longer interrupts the thread, and any pending interrupt is cleared.
     */
    @Override
    void lead(Hold hold) throws E, InterruptedException;
}
