package io.lockservice.client.watch;

/** Is told when a {@link Watch} or a {@link TreeCache} cannot get changes from the cell. Both keep trying until they are closed. */
public interface OutageListener {
    /** An attempt has failed, so changes may be late. Called for each such attempt. One failure is usual when a replica stops. */
    default void interrupted(Throwable failure) {}

    /** The cell answers again after {@link #interrupted}. */
    default void resumed() {}
}
