/**
 * Splits work among the programs that are alive. This package decides who should own which shard. Being a member belongs in
 * {@code coordination}, and owning one shard safely in {@code election}.
 */
@NullMarked
package io.lockservice.client.shard;

import org.jspecify.annotations.NullMarked;
