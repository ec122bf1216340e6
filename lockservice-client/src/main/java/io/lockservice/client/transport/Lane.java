package io.lockservice.client.transport;

/**
 * The kind of a call. Chubby lost sessions when keep-alives queued behind bulk data on one connection (Burrows, section
 * 4.1). So by HTTP each lane has its own connections, and on a channel keep-alives are sent before all other waiting
 * calls.
 */
public enum Lane {
    /** Keep-alives only. */
    KEEP_ALIVE,
    /** Calls that are answered at once. */
    CALL,
    /** Calls that may wait at the cell for long. */
    WAIT,
    /** The single long poll that waits for a change of the cell's members. It does not count against the limits of the program's calls. */
    MEMBERS
}
