/**
 * Proposes large work in chunks, and holds back the calls that depend on it.
 *
 * <p>A chunk is a command in the log that does a limited part of the work, so that each step of a replica stays short. A recursive request,
 * and the deletion of a contended lock, take effect and are answered with their last chunk. A recursive request checks the caller's right
 * to every node before it changes one. The deletion of a contended lock takes the lock from the holders before the waiters. The end of a
 * session takes effect with its first command, and chunks remove its locks and ephemeral nodes. Chunks also grant a lock to many waiters,
 * deliver events to many watchers, and tell the sessions of a new leader. While events are queued, a chunk only delivers them.
 *
 * <p>No read is cacheable while a chunk has nodes to change. A write that is in the log already and conflicts with unfinished chunks does
 * nothing, and the leader proposes it again. A call that is not held back gets the same reply before and after the remaining chunks
 * ({@code RandomConflictsTest}), except that a node that is being deleted stays in its parent's child count until the last chunk.
 *
 * <p>{@code StepBudget}, {@code CommandQueue}, {@code Learner} and {@code Reads} limit other work without agreement among the replicas.
 * {@code ShortStepsTest} and {@code ManyClientsTest} measure the work of a step. The following work is not split into chunks:
 *
 * <ul>
 *   <li>A command that must be atomic takes a few microseconds for each holder and waiter: a transaction that deletes a contended lock,
 *       the forced release of a shared lock, a change of ACLs that ends waits, and the removal of a node with its last child or handle.
 *   <li>A step visits each session, key or waiter when a checkpoint starts, a hash table grows, or the digest covers a contended lock.
 *   <li>When the sessions' event queues have used up their share of the heap, one step drops a quarter of their events.
 *   <li>DNS builds its view of one service, and a list of all services is sorted.
 *   <li>A replica closes all affected connections when it stops, or when their credentials become invalid.
 * </ul>
 */
@NullMarked
package io.lockservice.leader.chunk;

import org.jspecify.annotations.NullMarked;
