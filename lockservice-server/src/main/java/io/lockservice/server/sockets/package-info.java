/**
 * The sockets of clients and their TLS, on event loops of their own. This package knows nothing of the replica or its ports.
 *
 * <p>A connection has two ends. {@code SocketEnd} reads and writes the socket on a {@code SocketLoop}. {@code PortEnd} is the Netty channel
 * that a port, such as the HTTP server, sees on the replica's loop. The two ends pass tasks to each other through queues, one
 * {@code Crossing} for each direction. With TLS, a {@code TlsHandshake} comes first, and the port sees only the connections that pass it.
 * On a small machine, {@code SocketMove} moves the socket to the replica's loop instead.
 */
@NullMarked
package io.lockservice.server.sockets;

import org.jspecify.annotations.NullMarked;
