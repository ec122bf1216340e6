package io.lockservice.server.storage;

import io.lockservice.server.driver.CheckpointStorage;
import io.lockservice.server.storage.checkpoint.CheckpointStore;
import io.lockservice.server.storage.files.Volume;
import io.lockservice.server.storage.journal.SegmentedJournal;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The disk of one replica.
 *
 * @param directory its data directory
 * @param journal the journal in that directory
 * @param checkpoints the checkpoints in that directory
 * @param past the files there that the replica no longer needs
 */
public record ReplicaDisk(Path directory, SegmentedJournal journal, CheckpointStorage checkpoints, PastFiles past)
        implements DiskWatch.Disk {
    @Override
    public long freeBytes() throws IOException {
        return Volume.freeBytes(directory);
    }

    @Override
    public long checkpointBytes() {
        CheckpointStorage.Stored newest = checkpoints.newest();
        return newest == null ? 0 : newest.name().lengthBytes();
    }

    @Override
    public long unfinishedBytes() throws IOException {
        return CheckpointStore.unfinishedBytes(DataFile.CHECKPOINTS.in(directory));
    }

    @Override
    public boolean isJournalWaiting() {
        return journal.isWaitingForSpace();
    }

    @Override
    public boolean hasReserve() {
        return journal.hasReserve();
    }

    @Override
    public void makeReserve() throws IOException {
        journal.makeReserve();
    }

    @Override
    public boolean sweepPast(long spareBytes) {
        return past.sweep(spareBytes);
    }
}
