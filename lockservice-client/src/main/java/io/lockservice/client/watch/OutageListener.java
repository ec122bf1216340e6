package io.lockservice.client.watch;

/**
 * A listener that is notified when a {@link Watch} or a {@link TreeCache} cannot get changes from the cell. Both keep trying until they are
 * closed.
 */
public interface OutageListener {
    /** Called each time a request for changes fails, so changes may arrive late. A single failure is normal when a replica stops. */
    default void interrupted(Throwable failure) {}

    /** The cell answers again after {@link #interrupted}. */
    default void resumed() {}
}
