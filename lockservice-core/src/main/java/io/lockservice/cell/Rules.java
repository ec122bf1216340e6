package io.lockservice.cell;

/**
 * The rules for applying a client's write. Each command names its rules, so that every replica gets the same result,
 * whatever its version and configuration. A change to what an existing command does gets a new number here. A leader uses
 * new rules only if they change the result and every member knows them. So a cell can go back to the previous version until
 * a write has needed the new rules.
 */
public final class Rules {
    /**
     * Commands proposed by a leader of version 1. It did not check the size of every content; each replica refused contents
     * that were larger than its own configuration allowed.
     */
    public static final int FIRST = 1;

    /** Same as {@link #FIRST}, but only the leader checks sizes, before it proposes. Version 1 can read these commands. */
    public static final int SIZES_CHECKED = 2;

    /**
     * Same as {@link #SIZES_CHECKED}, but a file without an owner becomes permanent when a client writes content to it.
     * Before, a file that was created only for its lock was removed with the lock, and acknowledged content was lost. Needs
     * version 2.
     */
    public static final int CONTENT_STAYS = 3;

    /**
     * Same as {@link #CONTENT_STAYS}, but actors of a session hold locks and wait for them; directories that were created
     * for a lock are removed with the last lock in them; and a lock can be created below a file. Needs version 3.
     */
    public static final int ACTORS_AND_LOCK_PATHS = 4;

    /**
     * Same as {@link #ACTORS_AND_LOCK_PATHS}, but no ACL applies to operators; a session takes over registrations and
     * lock-delays only from sessions of the same principal; and new nodes remember who created them. Needs version 4.
     */
    public static final int OPERATORS_AND_OWNERS = 5;

    /**
     * Same as {@link #OPERATORS_AND_OWNERS}, but the cell forgets the outcome of an earlier idempotency key that the call names.
     * Needs version 6.
     */
    public static final int FORGETS_A_KEY = 6;

    private Rules() {}
}
