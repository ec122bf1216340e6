package io.lockservice.transfer;

import io.lockservice.log.CheckpointName;
import io.lockservice.log.Chunk;
import io.lockservice.wire.Lines;

/** The replica, as {@link SnapshotSender} and {@link SnapshotReceiver} use it. Called within a step only. */
public interface TransferHost {
    /** Sends a message, which may be lost. */
    void send(int to, TransferMessage message);

    /** How slow the connections from the peers are. */
    default Lines lines() {
        return Lines.FAST;
    }

    /** Reads a chunk of one of this replica's checkpoints for {@code peer}. The result goes to {@link SnapshotSender#chunkRead}. */
    void readChunk(int peer, CheckpointName name, long offset, int maxBytes);

    /** Finds out how much of {@code name} an earlier transfer has stored. The result goes to {@link SnapshotReceiver#stored}. */
    void resumeTransfer(CheckpointName name);

    /** Appends a chunk to the file that is being fetched. The result goes to {@link SnapshotReceiver#stored}. */
    void storeChunk(Chunk chunk);

    /** Verifies the complete file and installs its content. The result goes to {@link SnapshotReceiver#ended}. */
    void installCheckpoint(CheckpointName name);

    /** Writes a checkpoint of the current state. The result goes to {@link SnapshotDonor#covered} or {@link SnapshotDonor#refused}. */
    void wantCheckpoint();

    /** Asks the next peer for the log entries that this replica lacks. */
    void askFollower();
}
