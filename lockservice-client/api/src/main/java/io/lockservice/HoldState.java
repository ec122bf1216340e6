package io.lockservice;

/** The state of a {@link Hold}. A hold never returns to an earlier state, and {@link #LOST} and {@link #RELEASED} are final. */
public enum HoldState {
    /** The application holds the lock. */
    HELD,

    /**
     * The application still holds the lock, but should finish its work and return. The client is shutting down, the process has left the
     * election, the leader has stepped down, or the shard is being reassigned. The client keeps renewing the lease, so a final write is
     * still protected by the lock.
     */
    STOPPING,

    /** The lock has been lost, and another process may hold it. Do not use the protected resource without a fencing token. */
    LOST,

    /** The hold was closed, and the lock had not been lost before that. */
    RELEASED
}
