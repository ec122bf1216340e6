package io.lockservice.transfer;

import io.lockservice.log.CheckpointName;
import io.lockservice.log.Chunk;

/** Messages by which a lagging replica fetches a checkpoint. Any message may be lost, delayed, duplicated or reordered. */
public sealed interface TransferMessage {
    /**
     * Lagging replica to a follower: offer me a checkpoint if that is cheaper than the log. There is no other reply.
     *
     * @param chosenSlot the end of the lagging replica's chosen prefix
     */
    record Behind(long chosenSlot) implements TransferMessage {}

    /**
     * Sender to lagging replica: this checkpoint covers log entries that you lack. They are gone, or would cost you more.
     *
     * @param name the sender's newest checkpoint
     */
    record Offered(CheckpointName name) implements TransferMessage {}

    /**
     * Lagging replica to sender: requests a chunk. The reply is {@link Fetched}, or {@link Offered} if a newer
     * checkpoint has replaced this one.
     *
     * @param name the checkpoint that was offered
     * @param offset of the first byte to send
     */
    record Fetch(CheckpointName name, long offset) implements TransferMessage {}

    /** Sender to lagging replica: the requested chunk. */
    record Fetched(Chunk chunk) implements TransferMessage {}
}
