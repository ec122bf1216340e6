/**
 * What a replica knows about the other members of its cell: their versions, links, disk space and heap.
 *
 * <p>The package {@code paxos} tracks whether the members respond and how much of the log they have.
 */
@NullMarked
package io.lockservice.replica.peers;

import org.jspecify.annotations.NullMarked;
