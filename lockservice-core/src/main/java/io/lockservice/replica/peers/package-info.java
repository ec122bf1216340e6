/**
 * What a replica knows about the other members of its cell: their versions, links, disk space and heap.
 *
 * <p>Whether they respond and how much of the log they have is known in {@code paxos}.
 */
@NullMarked
package io.lockservice.replica.peers;

import org.jspecify.annotations.NullMarked;
