package io.lockservice.server.storage.checkpoint;

import io.lockservice.server.driver.CheckpointStorage;
import io.lockservice.server.storage.files.WriteThrottle;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The work on one checkpoint file: keeps its pace, and counts how far it is.
 *
 * <p>The file is written in small synced parts with pauses, so that the syncs of the journal do not wait for it. The pauses shrink while
 * the log grows, or while a backup or a peer waits.
 *
 * <p>Threading: one thread works. Any thread may call {@link #progress} and {@link #endWithin}.
 */
final class CheckpointWork {
    private final WriteThrottle pace;
    private final AtomicLong writtenRecords = new AtomicLong();
    private final AtomicLong verifiedRecords = new AtomicLong();
    private final AtomicLong workedBytes = new AtomicLong();
    private volatile boolean isWritten;
    private volatile long mostBytes = Long.MAX_VALUE;

    CheckpointWork(WriteThrottle pace) {
        this.pace = pace;
    }

    /** Work without pauses, for callers that wait for the result. */
    static CheckpointWork hurried() {
        return new CheckpointWork(WriteThrottle.hurried());
    }

    /** A record of {@code bytes} was written. */
    void wrote(long bytes) {
        writtenRecords.incrementAndGet();
        worked(bytes);
    }

    /** The records written so far were discarded. */
    void startsAgain() {
        writtenRecords.set(0);
    }

    /** All records were written. */
    void wroteAll() {
        isWritten = true;
    }

    /** A record of {@code bytes} was read back. */
    void verified(long bytes) {
        verifiedRecords.incrementAndGet();
        worked(bytes);
    }

    /**
     * Call this after writing or reading {@code bytes}. It may pause.
     *
     * @throws CancellationException if the work is beyond the limit of {@link #endWithin}
     */
    void worked(long bytes) {
        if (workedBytes.addAndGet(bytes) > mostBytes) {
            throw new CancellationException("the replica stops");
        }
        pace.worked(bytes);
    }

    /** Lets the work fail unless it ends within another {@code bytes}. */
    void endWithin(long bytes) {
        mostBytes = workedBytes.get() + bytes;
    }

    /** How far the work is, for a checkpoint of {@code revision}. */
    CheckpointStorage.Writing progress(long revision) {
        return new CheckpointStorage.Writing(
                revision, writtenRecords.get(), isWritten, verifiedRecords.get(), workedBytes.get());
    }
}
