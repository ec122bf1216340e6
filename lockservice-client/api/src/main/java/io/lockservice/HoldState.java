package io.lockservice;

/** The state of a {@link Hold}. A hold never returns to an earlier state, and {@link #LOST} and {@link #RELEASED} are final. */
public enum HoldState {
    /** The application holds the lock. */
    HELD,

    /**
     * The application still holds the lock, but should finish its work and return. The client is shutting down, the candidacy has ended,
     * the leader has stepped down, or the shard is moving. The client keeps renewing the lease, so a last write is still protected.
     */
    STOPPING,

    /** The lock is lost, and another program may hold it. Do not use the protected resource without a fencing token. */
    LOST,

    /** The hold was closed before any loss. */
    RELEASED
}
