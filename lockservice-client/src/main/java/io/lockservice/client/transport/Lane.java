package io.lockservice.client.transport;

/**
 * The traffic class of a call. Lanes keep other calls from delaying keep-alives: over HTTP each lane has its own connections, and on a
 * WebSocket channel keep-alives are sent first. Chubby lost sessions when keep-alives queued behind bulk data on one connection (Burrows,
 * section 4.1).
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
