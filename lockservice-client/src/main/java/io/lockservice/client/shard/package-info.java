/**
 * Divides shards of work among the running instances of a program. This package decides who should own which shard. Group membership is in
 * {@code coordination}, and the election of each shard's owner is in {@code election}.
 */
@NullMarked
package io.lockservice.client.shard;

import org.jspecify.annotations.NullMarked;
