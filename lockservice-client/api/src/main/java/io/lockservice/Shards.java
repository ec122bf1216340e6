package io.lockservice;

import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/** This program's part in a group that shares shards: see {@link LockService#ownShards}. Thread-safe. */
public interface Shards extends AutoCloseable {
    /** What a program does with a shard. Each shard has a thread of its own. */
    @FunctionalInterface
    interface Work {
        /**
         * Works on a shard, which is a number from 0. If the shard must move, the client requests a stop as for {@link LeaderWork#lead}. The next
         * owner waits until this method has ended, up to the {@link LockOption#stopTimeout}. If it
         * returns earlier, the program keeps the shard.
         *
         * @throws Exception if the work fails. The client logs that, and takes the shard again after a pause
         */
        void own(int shard, Hold hold) throws Exception;
    }

    /** The shard of a key: the CRC-32 of its UTF-8 bytes modulo the number of shards, which any language can compute. */
    int shardOf(String key);

    /** Returns the shards that this program owns now. The client closes their holds. */
    SortedMap<Integer, Hold> owned();

    /**
     * Changes this program's share: 0 to 65,535, and 1 at first. With 0 it gives up all shards.
     *
     * @return completes when the work has ended on the shards that move away, so the work itself must not wait for it
     */
    CompletableFuture<Void> setWeight(int weight);

    /** Leaves the group, and waits for the work to end, up to its stop time. Called by the work or by a listener, it does not wait. */
    @Override
    void close();
}
