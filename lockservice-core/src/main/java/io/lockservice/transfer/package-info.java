/**
 * Lets a lagging replica fetch a checkpoint from a peer, in chunks. A follower is preferred as the sender.
 *
 * <p>A transfer is required if the peers no longer have the log entries that the replica lacks. It is optional if they still have those
 * entries, but loading a checkpoint is less work than applying them. The replica skips an optional transfer, and catches up from the log,
 * in any of these cases:
 *
 * <ul>
 *   <li>No other follower is up.
 *   <li>The sender or the receiver is low on disk space.
 * </ul>
 *
 * <p>This package treats a checkpoint as bytes with a name. The package {@code checkpoint} defines its content.
 */
@NullMarked
package io.lockservice.transfer;

import org.jspecify.annotations.NullMarked;
