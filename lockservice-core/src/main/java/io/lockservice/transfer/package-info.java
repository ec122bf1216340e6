/**
 * Lets a lagging replica fetch a checkpoint from a peer, in chunks, if the peers' logs no longer go back far enough or would cost more than
 * the state.
 *
 * <p>Treats a checkpoint as bytes with a name. What is in it belongs in {@code checkpoint}.
 *
 * <p>A follower is preferred as the sender. As long as the log is available, a replica catches up from the log in three cases: no other
 * follower is up, the sender or the receiver is low on disk space, or one of them runs version 7.
 */
@NullMarked
package io.lockservice.transfer;

import org.jspecify.annotations.NullMarked;
