package io.lockservice;

import java.io.Serializable;

/**
 * A holder of a lock. See {@link LockBusyException#holders}.
 *
 * @param client the name of the holder's client, as operators see it
 * @param note the holder's {@link LockOption#note}, or an empty string if the holder set no note
 * @param token the holder's fencing token
 */
public record LockHolder(String client, String note, long token) implements Serializable {}
