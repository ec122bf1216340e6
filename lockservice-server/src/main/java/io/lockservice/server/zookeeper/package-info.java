/**
 * The port that serves ZooKeeper clients. It translates their requests into those of the cell, and has no replicated state of its own.
 *
 * <p>A znode is a file with a {@link io.lockservice.api.Ledger} below one node of the cell. Each write is a transaction. Reads and
 * notifications come from this replica's state, so a client sees them in a consistent order.
 *
 * <p>Threading: the event loop of the replica.
 */
@NullMarked
package io.lockservice.server.zookeeper;

import org.jspecify.annotations.NullMarked;
