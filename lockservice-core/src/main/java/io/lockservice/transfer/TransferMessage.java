package io.lockservice.transfer;

import io.lockservice.log.CheckpointName;
import io.lockservice.log.Chunk;

/** Messages by which a lagging replica fetches a checkpoint. Any message may be lost, delayed, duplicated or reordered. */
public sealed interface TransferMessage {
    /**
     * Sender to lagging replica: the log entries that you asked for are gone, but this checkpoint covers them.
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
