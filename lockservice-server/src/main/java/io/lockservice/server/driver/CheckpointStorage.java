package io.lockservice.server.driver;

import io.lockservice.checkpoint.Checkpoint;
import io.lockservice.checkpoint.KeptCheckpoints;
import io.lockservice.checkpoint.RestoredCheckpoint;
import io.lockservice.log.CheckpointName;
import io.lockservice.log.Chunk;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What the driver needs from checkpoint storage. No method blocks. Callbacks run on the replica's event loop. */
public interface CheckpointStorage {
    /**
     * A complete checkpoint.
     *
     * @param name identifies the checkpoint and verifies its content
     * @param file the file that contains it
     * @param revision the revision of its state
     * @param epoch the epoch of its state
     */
    record Stored(CheckpointName name, Path file, long revision, long epoch) {
        /** The checkpoint contains the state after this slot of the log. */
        public long slot() {
            return name.slot();
        }

        /** The length of the file. */
        public long lengthBytes() {
            return name.lengthBytes();
        }
    }

    /**
     * The checkpoint that is being written.
     *
     * @param revision the revision of its state
     * @param writtenRecords how many records are in the file
     * @param isWritten whether these are all
     * @param verifiedRecords how many of them were read back
     * @param workedBytes grows with all work on the file, also while its checksums are computed
     */
    record Writing(long revision, long writtenRecords, boolean isWritten, long verifiedRecords, long workedBytes) {}

    /** How far {@link #take} is, or null if no checkpoint is being written. */
    @Nullable
    Writing writing();

    /** The newest complete checkpoint, or null if there is none. */
    @Nullable
    Stored newest();

    /**
     * Writes a checkpoint and verifies it. Calls exactly one of the two callbacks, unless the replica stops.
     *
     * @param taken called once the checkpoint is complete
     * @param refused called with the slot and the reason if it could not be written
     */
    void take(Checkpoint checkpoint, KeptCheckpoints kept, Consumer<Stored> taken, BiConsumer<Long, String> refused);

    /**
     * Works on the current checkpoint for at least {@code percent} of the time. By default it is written with long pauses, to
     * leave CPU and disk to other work.
     */
    void hurry(int percent);

    /** Reads a chunk for a peer. The chunk is empty if the checkpoint is gone or cannot be read. */
    void read(CheckpointName name, long offset, int maxBytes, Consumer<Chunk> answer);

    /**
     * Reports how many bytes of a peer's checkpoint are already stored. Deletes partly fetched checkpoints with other
     * names.
     */
    void resume(CheckpointName name, Incoming told);

    /** Appends a chunk to a peer's checkpoint. */
    void store(Chunk chunk, Incoming told);

    /** Verifies a completely fetched checkpoint, reads it, and keeps it as one of this replica's own. */
    void install(CheckpointName name, Incoming told);

    /** Receives the result of an operation on a peer's checkpoint: exactly one of these calls. */
    interface Incoming {
        /** The first {@code endOffset} bytes of the checkpoint are stored. */
        void stored(CheckpointName name, long endOffset);

        /** The checkpoint is complete, durable and verified. */
        void installed(CheckpointName name, RestoredCheckpoint restored);

        /** The disk failed, or the content does not match the name. */
        void failed(CheckpointName name, String reason);
    }
}
