/**
 * Detects replicas whose states have diverged, by comparing the digests that they had after the same slot.
 *
 * <p>The package {@code cell} computes the digests, and the server decides what happens to a diverged replica.
 */
@NullMarked
package io.lockservice.digest;

import org.jspecify.annotations.NullMarked;
