package io.lockservice;

/**
 * The current leader of an election, or the holder of a lock, as reported by the cell.
 *
 * @param client the {@linkplain LockService.Builder#name name} of the leader's client
 * @param note the leader's {@linkplain LockOption#note note}, such as its address
 * @param token the leader's {@linkplain Hold#token fencing token}
 */
public record Leader(String client, String note, long token) {}
