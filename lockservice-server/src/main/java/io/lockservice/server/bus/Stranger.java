package io.lockservice.server.bus;

/**
 * A replica that sends to this one, and does not belong to its cell.
 *
 * @param replica the number that it has in its own file
 * @param cellId the id of its cell, or {@code none}
 * @param address the address of its bus, as it says itself, or {@code unknown}
 */
public record Stranger(int replica, String cellId, String address) {}
