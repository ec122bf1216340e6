package io.lockservice.server.dns;

/**
 * The sender of a query.
 *
 * @param address its IP address, or that of the resolver that asks for it
 * @param roomBytes how much of its reply is left for records
 */
record QuerySource(String address, int roomBytes) {}
