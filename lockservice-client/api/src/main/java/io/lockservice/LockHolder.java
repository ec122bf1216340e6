package io.lockservice;

import java.io.Serializable;

/**
 * A holder of a lock: see {@link LockBusyException#holders}.
 *
 * @param client the name of the holder's program, as operators see it
 * @param note the holder's {@link LockOption#note}; empty if there is none
 * @param token the holder's fencing token
 */
public record LockHolder(String client, String note, long token) implements Serializable {}
