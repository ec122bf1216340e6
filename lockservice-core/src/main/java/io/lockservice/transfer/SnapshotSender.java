package io.lockservice.transfer;

import io.lockservice.log.CheckpointName;
import io.lockservice.log.Chunk;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Sends this replica's checkpoints to lagging peers. Reads one chunk at a time per peer and at most two in total, and
 * ignores further requests, which the peers retry. This limits the memory and disk bandwidth that lagging peers can
 * use.
 */
public final class SnapshotSender {
    private static final int READS_AT_ONCE = 2;

    private final TransferHost host;
    private final int chunkBytes;
    private final Set<Integer> reading = new TreeSet<>();
    private @Nullable CheckpointName newest;

    /** Sends chunks of up to {@code chunkBytes}. {@code newest} is null if there is no checkpoint yet. */
    public SnapshotSender(TransferHost host, int chunkBytes, @Nullable CheckpointName newest) {
        this.host = host;
        this.chunkBytes = chunkBytes;
        this.newest = newest;
    }

    /** {@code name} is now the newest checkpoint. */
    public void renewed(CheckpointName name) {
        newest = name;
    }

    /** Offers the newest checkpoint to {@code peer}, which lacks {@code fromSlot}, if the checkpoint covers that slot. */
    public void offer(int peer, long fromSlot) {
        CheckpointName name = newest;
        if (name != null && name.slot() >= fromSlot) {
            host.send(peer, new TransferMessage.Offered(name));
        }
    }

    /** Handles a peer's request for a chunk. */
    public void fetch(int peer, TransferMessage.Fetch fetch) {
        if (fetch.offset() >= fetch.name().lengthBytes() || reading.contains(peer) || reading.size() >= READS_AT_ONCE) {
            return;
        }
        reading.add(peer);
        host.readChunk(peer, fetch.name(), fetch.offset(), chunkBytes);
    }

    /** The result of {@link TransferHost#readChunk}. The chunk is empty if that checkpoint is gone or cannot be read. */
    public void chunkRead(int peer, Chunk chunk) {
        reading.remove(peer);
        if (chunk.bytes().length > 0) {
            host.send(peer, new TransferMessage.Fetched(chunk));
        } else if (!chunk.name().equals(newest)) {
            // An offer of the same unreadable file would keep the peer from ever giving up and asking elsewhere.
            offer(peer, 0);
        }
    }
}
