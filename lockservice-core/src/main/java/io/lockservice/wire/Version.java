package io.lockservice.wire;

/**
 * The versions of the messages between replicas, of the log, and of the rules for applying it. A replica sends its
 * version with every message, and its peers send it only what that version understands. {@code docs/formats.md} names
 * the first commit of each version.
 */
public final class Version {
    /** Messages of this version have no version number. So a message without one comes from this version. */
    public static final int FIRST = 1;

    /**
     * Sends the lease that an acceptor grants, compares states without the wording of refusals, and supports
     * {@code Rules} 1 to 3.
     */
    public static final int SECOND = 2;

    /**
     * Sends a replica's address, the backup that was restored on it, and the actor within a session that requests a
     * lock; supports {@code Rules} 4.
     */
    public static final int THIRD = 3;

    /** Tells operators from other callers, and answers what a principal may do; supports {@code Rules} 5. */
    public static final int FOURTH = 4;

    /** Names the trace of a call, and that in which a lock was acquired. */
    public static final int FIFTH = 5;

    /** Names an idempotency key that the cell may forget, and says how long a keep-alive has waited; supports {@code Rules} 6. */
    public static final int SIXTH = 6;

    /** The version of this program. */
    public static final int CURRENT = SIXTH;

    private Version() {}
}
