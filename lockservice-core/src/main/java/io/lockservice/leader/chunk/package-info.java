/**
 * Proposes large work in chunks, and holds back the calls that depend on it.
 *
 * <p>A chunk is a command in the log that does a limited part of the work, so that each step of a replica stays short. Chunks are used as
 * follows:
 *
 * <ul>
 *   <li>A recursive request checks the caller's permission on every node before changing any. The request takes effect, and is answered,
 *       when its last chunk is applied.
 *   <li>Deleting a contended lock removes first the holders and then the waiters. The deletion also takes effect, and is answered, when its
 *       last chunk is applied.
 *   <li>Ending a session takes effect with the first command. Chunks then remove the session's locks and ephemeral nodes.
 *   <li>Chunks also grant a lock to many waiters, deliver events to many watchers, and notify sessions that the leader has changed. While
 *       events are queued, a chunk delivers events and does nothing else.
 * </ul>
 *
 * <p>While chunks remain to be applied, these rules hold for other calls:
 *
 * <ul>
 *   <li>Clients may not cache any read as long as the chunks still have nodes to change.
 *   <li>Ending a session waits for a large ended session whose file it has open. For example, if A is being removed, B has opened
 *       a file of A, and C uses that file's lock, then the end of B waits too.
 *   <li>Opening a handle to watch a node waits until the queued events of that node have been delivered.
 *   <li>A conflicting write that is already in the log is applied as a no-op, and the leader proposes it again.
 *   <li>A call that is not held back gets the same reply as it would after the last chunk; {@code RandomConflictsTest} checks this. The one
 *       exception is a directory's child count, which includes a child that is being deleted until the last chunk is applied.
 * </ul>
 *
 * <p>Chunks are not the only way to keep steps short: {@code StepBudget}, {@code CommandQueue}, {@code Learner} and {@code Reads} limit
 * other kinds of work locally, without consensus. {@code ShortStepsTest} and {@code ManyClientsTest} measure the work per step.
 *
 * <p>The following work is not split into chunks:
 *
 * <ul>
 *   <li>Commands that must be atomic, which take a few microseconds per holder and waiter: a transaction that deletes a contended lock, the
 *       forced release of a shared lock, an ACL change that removes waiters, and the removal of a node along with its last child or handle.
 *   <li>Visiting every session, key or waiter when a checkpoint starts, when a hash table grows, or when a contended lock is hashed for the
 *       state digest.
 *   <li>Dropping a quarter of the queued events when the sessions' event queues have used up their share of the heap.
 *   <li>Building the DNS view of one service, and sorting the list of all services.
 *   <li>Closing all affected connections when a replica stops or when credentials become invalid.
 * </ul>
 */
@NullMarked
package io.lockservice.leader.chunk;

import org.jspecify.annotations.NullMarked;
