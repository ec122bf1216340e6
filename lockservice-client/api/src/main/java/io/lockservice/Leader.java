package io.lockservice;

/**
 * The winner of an election, as the cell sees it.
 *
 * @param client the {@linkplain LockService.Builder#name name} of its client
 * @param note its {@linkplain LockOption#note note}, such as its address
 * @param token the {@linkplain Hold#token token} of its leadership
 */
public record Leader(String client, String note, long token) {}
