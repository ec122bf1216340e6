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
     * <p>A loss interrupts this thread at once. So does a stop, unless the program has looked at {@code hold}: the work then has half its
     * {@linkplain LockOption#stopTimeout stop time} to finish its step.
     */
    @Override
    void lead(Hold hold) throws E, InterruptedException;
}
