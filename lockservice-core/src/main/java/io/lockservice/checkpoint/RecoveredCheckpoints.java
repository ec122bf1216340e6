package io.lockservice.checkpoint;

import io.lockservice.bootstrap.RestoredBackup;
import io.lockservice.log.CheckpointName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The checkpoints that a replica finds on its disk when it starts.
 *
 * @param kept the checkpoints up to the newest valid one, ascending
 * @param newest the content of the newest valid one, or null if there is none
 * @param backup a backup that was restored here for a cell that has not been bootstrapped yet, or null
 */
public record RecoveredCheckpoints(
        List<CheckpointName> kept,
        @Nullable RestoredCheckpoint newest,
        @Nullable RestoredBackup backup) {
    /** Without a backup. */
    public RecoveredCheckpoints(List<CheckpointName> kept, @Nullable RestoredCheckpoint newest) {
        this(kept, newest, null);
    }

    /** For a replica without checkpoints. */
    public static final RecoveredCheckpoints NONE = new RecoveredCheckpoints(List.of(), null);

    /** The last slot that the newest checkpoint covers, 0 if there is none. */
    public long slot() {
        return newest == null ? 0 : newest.slot();
    }
}
