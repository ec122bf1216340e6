package io.lockservice.server.metrics;

import io.lockservice.server.backup.BackupStatus;
import io.lockservice.server.storage.checkpoint.CheckpointCounters;
import io.lockservice.server.storage.journal.JournalCounters;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.BaseUnits;
import java.util.function.Supplier;

/** Metrics of this replica's journal, checkpoints and scheduled backups. */
final class StorageMeters {
    private StorageMeters() {}

    /** The durations of appends, for the journal to report. */
    static Timer appends(MeterRegistry meters) {
        return Timer.builder("lockservice.journal.append")
                .description("Time to write a batch to the journal and sync it")
                .serviceLevelObjectives(MeterRegistrar.steps())
                .register(meters);
    }

    static void addJournal(MeterRegistrar register, Supplier<JournalCounters> journal) {
        register.gauge(
                "lockservice.journal.append.slowest",
                MeterRegistrar.SECONDS,
                "Longest duration of an append to the journal since the replica started",
                () -> MeterRegistrar.seconds(journal.get().slowestAppendNanos()));
        register.counter(
                "lockservice.journal.records",
                "records",
                "Records written to the journal",
                () -> journal.get().records());
        register.gauge(
                "lockservice.journal.queued",
                BaseUnits.BYTES,
                "Journal bytes that have not been synced to disk yet",
                () -> journal.get().queuedBytes());
    }

    static void addCheckpoints(MeterRegistrar register, Supplier<CheckpointCounters> checkpoints) {
        register.gauge(
                "lockservice.checkpoint.duration",
                MeterRegistrar.SECONDS,
                "Time taken to write and verify the last checkpoint, or NaN if the replica has written none since it started",
                () -> MeterRegistrar.seconds(checkpoints.get().lastNanos()));
        register.gauge(
                "lockservice.checkpoint.size",
                BaseUnits.BYTES,
                "Size of the newest checkpoint, or 0 if there is none",
                () -> checkpoints.get().newestBytes());
        register.gauge(
                "lockservice.checkpoint.slot",
                "slots",
                "Last log slot that the newest checkpoint includes, or 0 if there is no checkpoint",
                () -> checkpoints.get().newestSlot());
        register.counter(
                "lockservice.checkpoint.taken",
                "checkpoints",
                "Checkpoints that were written and verified",
                () -> checkpoints.get().taken());
        register.counter(
                "lockservice.checkpoint.refused",
                "checkpoints",
                "Checkpoints that could not be written",
                () -> checkpoints.get().refused());
        register.counter(
                "lockservice.checkpoint.fetched",
                "checkpoints",
                "Checkpoints that were fetched from a peer to catch up",
                () -> checkpoints.get().fetched());
    }

    static void addBackups(MeterRegistrar register, Supplier<BackupStatus> backups, long everyMs) {
        register.gauge(
                "lockservice.backup.period",
                MeterRegistrar.SECONDS,
                "Interval between scheduled backups, or NaN if they are disabled",
                () -> everyMs == 0 ? Double.NaN : everyMs / 1e3);
        register.gauge(
                "lockservice.backup.last.success",
                MeterRegistrar.SECONDS,
                "Unix time of the newest scheduled backup that this replica has seen while it was the leader, or 0. Take the"
                        + " maximum across the cell",
                () -> backups.get().lastSuccessUnixMs() / 1e3);
        register.gauge(
                "lockservice.backup.failures",
                "attempts",
                "Failed backup attempts on this replica since the last successful scheduled backup",
                () -> backups.get().failures());
    }
}
