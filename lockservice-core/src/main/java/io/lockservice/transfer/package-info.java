/**
 * Lets a lagging replica fetch a checkpoint from a peer, in chunks. The replica must do so if its peers no longer have the log entries that
 * it lacks. It may also do so if loading a checkpoint is less work than applying those entries.
 *
 * <p>A follower is preferred as the sender. A transfer that would only save work is skipped if no other follower is up, if the sender or
 * the receiver is low on disk space, or if one of them runs version 7. The replica then catches up from the log.
 *
 * <p>This package treats a checkpoint as bytes with a name. The package {@code checkpoint} defines its content.
 */
@NullMarked
package io.lockservice.transfer;

import org.jspecify.annotations.NullMarked;
