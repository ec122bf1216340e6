/**
 * The port that serves ZooKeeper clients. It translates their requests into those of the cell, and has no replicated state of its own.
 *
 * <p>All znodes are stored as files under one node of the cell. Each has a {@link io.lockservice.api.Ledger}, which holds the extra
 * metadata that ZooKeeper needs, such as version counters. Each write is a transaction. Reads and notifications come from this replica's
 * state, so a client sees them in a consistent order.
 *
 * <p>Threading: the event loop of the replica.
 */
@NullMarked
package io.lockservice.server.zookeeper;

import org.jspecify.annotations.NullMarked;
