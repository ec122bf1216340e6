package io.lockservice;

/**
 * What a program does while it leads: see {@link LockService#elect}.
 *
 * @param <E> the checked exception of the work, if it has one
 */
@FunctionalInterface
public interface LeaderWork<E extends Exception> {
    /**
     * Leads until this method ends, so it must not return while other threads still do the leader's work. It must end soon after the
     * leadership is lost. The client closes {@code hold} afterwards.
     */
    void lead(Hold hold) throws E, InterruptedException;
}
