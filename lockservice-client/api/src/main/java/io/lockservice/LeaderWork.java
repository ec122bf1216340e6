package io.lockservice;

/**
 * What a program does while it leads: see {@link LockService#elect}.
 *
 * @param <E> the checked exception of the work, if it has one
 */
@FunctionalInterface
public interface LeaderWork<E extends Exception> extends AnyLeaderWork {
    /**
     * Does the leader's work. The leadership ends when this method returns or throws, so do not return while other threads are still
     * working as the leader. If the leadership is lost, return promptly. The client closes {@code hold} afterwards.
     *
     * <p>A loss interrupts this thread immediately. So does a stop, unless the application has checked {@code hold} before. In that case the
     * callback gets a grace period of half the client's timeout, or half its {@link LockOption#stopTimeout}. Once a method of {@code hold}
     * has reported the stop on this thread, the stop no longer interrupts the thread, and a pending interrupt is cleared.
     */
    @Override
    void lead(Hold hold) throws E, InterruptedException;
}
