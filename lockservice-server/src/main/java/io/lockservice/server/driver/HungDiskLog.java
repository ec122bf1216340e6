package io.lockservice.server.driver;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Logs when the journal's disk hangs, and when it recovers. Not thread-safe. */
final class HungDiskLog {
    private static final Logger LOG = System.getLogger(HungDiskLog.class.getName());

    private final int self;
    private final Executor writer;
    private CompletableFuture<Void> lastLine = CompletableFuture.completedFuture(null);
    private boolean wasHung;

    /** {@code writer} writes the lines. It must not be the event loop, because the log may be on the hung disk. */
    HungDiskLog(int self, Executor writer) {
        this.self = self;
        this.writer = writer;
    }

    /** Logs a line if {@code isHung} differs from the previous call. */
    void update(boolean isHung) {
        if (isHung != wasHung) {
            wasHung = isHung;
            lastLine = lastLine.thenRunAsync(() -> log(isHung), writer);
        }
    }

    private void log(boolean isHung) {
        if (isHung) {
            LOG.log(
                    Level.WARNING,
                    "replica {0}: its disk is hung: a write to the journal has not been synced for ten times paxos.leaseMs."
                            + " Check the disk of the data directory",
                    self);
        } else {
            LOG.log(Level.INFO, "replica {0}: its disk syncs again", self);
        }
    }
}
