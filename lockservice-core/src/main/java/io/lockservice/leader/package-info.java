/**
 * The leader's in-memory work for clients: session leases and their expiry, waiting keep-alives and lock requests, and cache invalidation.
 *
 * <p>A new leader starts without any of this data. What must survive a change of the leader belongs in {@code cell}. Elections are in
 * {@code paxos}.
 */
@NullMarked
package io.lockservice.leader;

import org.jspecify.annotations.NullMarked;
