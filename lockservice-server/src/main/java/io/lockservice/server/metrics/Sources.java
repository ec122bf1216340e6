package io.lockservice.server.metrics;

import io.lockservice.replica.ReplicaStatus;
import io.lockservice.server.backup.BackupStatus;
import io.lockservice.server.bus.BusStatus;
import io.lockservice.server.storage.checkpoint.CheckpointCounters;
import io.lockservice.server.storage.journal.JournalCounters;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The sources of the metrics. Any thread may call each supplier at any time, and none of them blocks.
 *
 * @param replica the status of the replica
 * @param journal counters of the journal
 * @param checkpoints counters of the checkpoints
 * @param backups the status of the scheduled backups
 * @param backupEveryMs their period, or 0 if there are none
 * @param bus the connections to the peers
 * @param certificateStart since when the certificate is valid, or null without TLS
 * @param certificateEnd when the certificate expires, or null without TLS
 * @param clock the time of day
 */
public record Sources(
        Supplier<ReplicaStatus> replica,
        Supplier<JournalCounters> journal,
        Supplier<CheckpointCounters> checkpoints,
        Supplier<BackupStatus> backups,
        long backupEveryMs,
        Supplier<BusStatus> bus,
        Supplier<@Nullable Instant> certificateStart,
        Supplier<@Nullable Instant> certificateEnd,
        InstantSource clock) {}
