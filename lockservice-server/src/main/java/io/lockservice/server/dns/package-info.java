/**
 * The DNS server. It provides the registered services as names below {@code <cell>.ls.} and in further zones, for clients that use only
 * DNS. {@link io.lockservice.server.dns.Replies} computes the replies and does not use sockets. Netty reads and writes
 * the messages.
 *
 * <p>The services themselves are in {@link io.lockservice.server.registry}.
 */
@NullMarked
package io.lockservice.server.dns;

import org.jspecify.annotations.NullMarked;
