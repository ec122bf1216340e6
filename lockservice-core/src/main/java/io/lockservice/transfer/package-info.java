/**
 * Lets a lagging replica fetch a checkpoint from a peer, in chunks, if the peers' logs no longer go back far enough or
 * would cost more than the state.
 *
 * <p>Treats a checkpoint as bytes with a name. What is in it belongs in {@code checkpoint}.
 */
@NullMarked
package io.lockservice.transfer;

import org.jspecify.annotations.NullMarked;
