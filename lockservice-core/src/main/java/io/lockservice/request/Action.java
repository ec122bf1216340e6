package io.lockservice.request;

/** One way in which an {@link Operation} may change the state. */
public enum Action {
    /** Creates the node if it is missing. */
    CREATE(Balance.ADDS),
    /** The same, but fails if the node exists. */
    CREATE_NEW(Balance.ADDS),
    /** Creates a node whose name ends with a number that the cell chooses. */
    CREATE_NUMBERED(Balance.ADDS),
    /** Creates the directories above a new node, as far as they are missing. */
    CREATE_PARENTS(Balance.ADDS),
    /** Replaces the content or attributes of a node that exists. */
    WRITE(Balance.ADDS),
    /** Deletes the node with its range. */
    DELETE(Balance.FREES),
    /** Takes the node's lock for the call's session. */
    LOCK(Balance.ADDS),
    /** Joins the lock's queue if others hold it. */
    WAIT(Balance.ADDS),
    /** Ends the hold or the wait of the call's session. */
    UNLOCK(Balance.FREES),
    /** Ends the holds of all sessions, and the lock-delays. */
    UNLOCK_ALL(Balance.FREES),
    /** Sets the ACLs of the node and its range, and can make the directories above permanent. With a range it adds data. */
    SET_ACL(Balance.NEITHER),
    /** Changes the rules for ACLs, or makes them strict. */
    CHANGE_RULES(Balance.NEITHER),
    /** Changes the rules of the history, or erases versions. The node stays as it is. */
    CHANGE_HISTORY(Balance.NEITHER),
    /** Skips revisions. */
    RAISE_REVISION(Balance.NEITHER),
    /** Opens a handle. It first closes one that has the same id. */
    OPEN_HANDLE(Balance.ADDS),
    CLOSE_HANDLE(Balance.FREES),
    OPEN_SESSION(Balance.ADDS),
    /** Ends a session now, and frees all that it has. */
    END_SESSION(Balance.FREES),
    END_SESSION_LATER(Balance.FREES);

    /** What an action does to the size of the state. */
    enum Balance {
        ADDS,
        /** Gives something back. No limit refuses a request that does only that. */
        FREES,
        /** Needs no room, but has no claim to the reserves either. */
        NEITHER
    }

    final Balance balance;

    Action(Balance balance) {
        this.balance = balance;
    }

    @SuppressWarnings("EnumOrdinal") // The bit is never stored.
    int bit() {
        return 1 << ordinal();
    }
}
