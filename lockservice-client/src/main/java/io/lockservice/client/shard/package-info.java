/**
 * Splits work among the programs that are alive. This package decides who should own which shard. Group membership is in
 * {@code coordination}, and the election of each shard's owner is in {@code election}.
 */
@NullMarked
package io.lockservice.client.shard;

import org.jspecify.annotations.NullMarked;
