package io.lockservice.log;

/** How much disk space a replica has left, from most to least. */
public enum DiskSpace {
    /** Enough for all writes. */
    ENOUGH,

    /** Enough for essential writes only: the reserve of the journal is in use or will be soon. */
    LOW,

    /** None: the journal waits for disk space. */
    NONE
}
