/**
 * The sockets of clients and their TLS, on event loops of their own. This package knows nothing of the replica or its ports.
 *
 * <p>A connection has two ends. {@code SocketEnd} reads and writes the socket on a {@code SocketLoop}. {@code PortEnd} is the Netty channel
 * that a protocol server, such as the HTTP server, sees on the replica's loop. The two ends pass tasks to each other through queues, one
 * {@code Crossing} for each direction. With TLS, a {@code TlsHandshake} comes first, and the server sees only connections whose handshake
 * succeeded.
 *
 * <p>On a machine with few cores, a connection is not split into two ends: after the handshake, {@code SocketMove} moves the socket itself
 * to the replica's loop.
 */
@NullMarked
package io.lockservice.server.sockets;

import org.jspecify.annotations.NullMarked;
