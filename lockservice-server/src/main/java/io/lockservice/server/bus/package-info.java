/**
 * Messages between replicas. The transport is a clustered Vert.x event bus, which is treated as an unreliable datagram service. The members
 * come from the configuration of the cell and not from discovery.
 *
 * <p>Addresses and limits for peers belong here. The meaning of a message does not: that is in {@link
 * io.lockservice.replica}.
 */
@NullMarked
package io.lockservice.server.bus;

import org.jspecify.annotations.NullMarked;
