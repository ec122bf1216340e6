/**
 * Detects replicas whose states have diverged, by comparing the digests that they had after the same slot.
 *
 * <p>How a digest is computed is in {@code cell}, and what happens to a diverged replica is decided by the server.
 */
@NullMarked
package io.lockservice.digest;

import org.jspecify.annotations.NullMarked;
