package io.lockservice.server.backup;

import static io.lockservice.settings.Setting.BACKUP_EVERY_MS;
import static io.lockservice.settings.Setting.BACKUP_KEEP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.replica.ReplicaStatus;
import io.lockservice.server.LogLines;
import io.lockservice.server.ScriptedReplica;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.driver.CheckpointStorage;
import io.lockservice.server.networks.Networks;
import io.lockservice.settings.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScheduledBackupsTest {
    private static final long EVERY_MS = 600_000;
    private static final long START = Instant.parse("2026-11-25T10:00:00Z").toEpochMilli();

    private final Path target;
    private final Backups backups;
    private final ScriptedReplica cell = new ScriptedReplica();
    private int leader = 1;
    /** How many checkpoints were requested. */
    private int requested;

    private long nowMs = START;

    ScheduledBackupsTest(@TempDir Path temporary) throws IOException {
        target = Files.createDirectory(temporary.resolve("backups"));
        backups = new Backups(temporary.resolve("checkpoints"));
        backups.write("first");
        cell.status(this::status);
        cell.checkpoint(this::checkpoint);
    }

    private ReplicaStatus status() {
        long revision = backups.state.revision();
        return new ReplicaStatus("leader", leader, leader != 0, "", 1, 1, revision, 1, ScriptedReplica.SEEN);
    }

    private CheckpointStorage.Stored checkpoint() {
        requested++;
        assertEquals(backups.state.revision(), cell.checkpointRevision());
        try {
            return backups.take();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** The backups of a replica that has just started. */
    private final class Started {
        private final BackupDirectory directory;
        private final ScheduledBackups scheduled;

        Started(int replicaId, int keep) {
            directory = new BackupDirectory(target, Backups.CELL, replicaId);
            scheduled = new ScheduledBackups(
                    Settings.DEFAULT.with(BACKUP_EVERY_MS, EVERY_MS).with(BACKUP_KEEP, keep),
                    "backup-test-" + replicaId,
                    replicaId,
                    cell,
                    directory,
                    new ScheduledBackups.Clocks(() -> nowMs, () -> (nowMs - START) * 1_000_000));
        }

        void startIfDue() {
            scheduled.startIfDue(directory, Runnable::run);
        }

        BackupStatus status() {
            return scheduled.status();
        }
    }

    @Test
    void writesOneBackupPerPeriodAndDeletesTheOldest() throws IOException {
        Started replica = new Started(1, 3);
        for (int i = 0; i < 50; i++) {
            backups.write("content " + i);
            replica.startIfDue();
            nowMs += EVERY_MS / 10;
        }
        assertEquals(5, requested);
        assertEquals(
                List.of(
                        "test-22-20261125T102000Z.checkpoint",
                        "test-32-20261125T103000Z.checkpoint",
                        "test-42-20261125T104000Z.checkpoint"),
                names());
        assertEquals(new BackupStatus(START + 4 * EVERY_MS, 0, ""), replica.status());
        int n = 0;
        for (String each : names()) {
            Path data = target.resolveSibling("restored-" + n++);
            Restoration.of(target.resolve(each), Backups.CONFIG, 1, data, System.currentTimeMillis(), step -> {});
        }
    }

    @Test
    void onlyTheLeaderWritesAndItsSuccessorKeepsTheSchedule() throws IOException {
        Started first = new Started(1, 5);
        Started second = new Started(2, 5);
        for (int i = 0; i < 30; i++) {
            leader = i == 15 ? 2 : i == 14 ? 0 : leader;
            first.startIfDue();
            second.startIfDue();
            nowMs += EVERY_MS / 10;
        }
        assertEquals(3, names().size());
        assertEquals(START + EVERY_MS, first.status().lastSuccessUnixMs());
        assertEquals(START + 2 * EVERY_MS, second.status().lastSuccessUnixMs());
    }

    @Test
    void aBackupThatTakesLongerThanThePeriodIsFinishedBeforeTheNextStarts() throws IOException {
        Started replica = new Started(1, 5);
        Runnable complete = cell.holdCheckpoints();
        for (int i = 0; i < 30; i++) {
            replica.startIfDue();
            nowMs += EVERY_MS / 10;
        }
        complete.run();
        replica.startIfDue();
        assertEquals(1, requested);
        assertEquals(new BackupStatus(nowMs, 0, ""), replica.status());
        nowMs += EVERY_MS;
        replica.startIfDue();
        assertEquals(2, names().size());
    }

    @Test
    void aFormerLeaderThatFinishesLateDoesNotDeleteTheBackupOfItsSuccessor() throws IOException {
        Runnable complete = cell.holdCheckpoints();
        new Started(1, 1).startIfDue();
        leader = 2;
        Path newer = Files.createFile(target.resolve("test-99-20261125T100001Z.checkpoint"));
        complete.run();
        assertEquals(2, names().size());
        assertTrue(Files.exists(newer));
    }

    @Test
    void aRestartCausesNoExtraBackup() throws IOException {
        new Started(1, 5).startIfDue();
        for (int i = 1; i < 10; i++) {
            nowMs += EVERY_MS / 10;
            Started again = new Started(1, 5);
            again.startIfDue();
            assertEquals(1, names().size());
            assertEquals(START, again.status().lastSuccessUnixMs());
        }
        nowMs += EVERY_MS / 10;
        new Started(1, 5).startIfDue();
        assertEquals(2, names().size());
    }

    @Test
    void aWrongClockNeitherDelaysBackupsNorCausesManyAtOnce() throws IOException {
        Files.createFile(target.resolve("test-1-20991231T235959Z.checkpoint"));
        Started replica = new Started(1, 50);
        for (int i = 0; i < 20; i++) {
            backups.write("content " + i);
            replica.startIfDue();
            nowMs += EVERY_MS / 10;
        }
        assertEquals(3, names().size());
        nowMs -= EVERY_MS / 2;
        replica.startIfDue();
        assertEquals(3, names().size(), "no extra backup after the clock was set back a little");
    }

    @Test
    void logsFailuresAndRetriesWithIncreasingPauses() throws IOException {
        Files.delete(target);
        try (LogLines log = new LogLines(ScheduledBackups.class.getName())) {
            Started replica = new Started(1, 5);
            for (int i = 0; i < 120; i++) {
                replica.startIfDue();
                nowMs += 10_000;
            }
            // At once, and after 1, 3, 7, 15 minutes.
            assertEquals(5, replica.status().failures());
            assertEquals(5, log.containing("make it, or mount the disk").size());
            assertEquals(0, requested);

            Files.createDirectory(target);
            nowMs += EVERY_MS;
            cell.checkpoint(() -> null);
            replica.startIfDue();
            assertEquals(6, replica.status().failures());
            assertEquals(1, log.containing("no checkpoint could be written").size());
            cell.checkpoint(this::checkpoint);
            nowMs += EVERY_MS;
            replica.startIfDue();
            assertEquals(new BackupStatus(nowMs, 0, ""), replica.status());
            assertEquals(1, names().size());
        }
    }

    @Test
    void reportsAFileInPlaceOfTheDirectory() throws IOException {
        Files.delete(target);
        Files.createFile(target);
        Started replica = new Started(1, 5);
        replica.startIfDue();
        assertTrue(
                replica.status().problem().contains("there is no directory"),
                replica.status().problem());
    }

    @Test
    void theLeaderWarnsWhileBackupsFailOrHang() throws IOException {
        Files.delete(target);
        Started replica = new Started(1, 5);
        replica.startIfDue();
        assertTrue(replica.scheduled.warning().contains("has failed"));
        leader = 2;
        assertEquals("", replica.scheduled.warning());

        leader = 1;
        Files.createDirectory(target);
        nowMs += EVERY_MS;
        replica.startIfDue();
        nowMs += 2 * EVERY_MS;
        Runnable complete = cell.holdCheckpoints();
        replica.startIfDue();
        assertEquals("", replica.scheduled.warning());
        nowMs += 2 * EVERY_MS;
        assertTrue(replica.scheduled.warning().contains("takes longer"));
        complete.run();
        assertEquals("", replica.scheduled.warning());
    }

    @Test
    void aBackupFromTheFutureDoesNotHideThatNoneSucceeds() throws IOException {
        Files.createFile(target.resolve("test-1-20991231T235959Z.checkpoint"));
        cell.checkpoint(() -> null);
        Started replica = new Started(1, 5);
        replica.startIfDue();
        assertEquals(0, replica.status().lastSuccessUnixMs());
    }

    /** Uses its own thread and the real clocks. */
    @Test
    void runsBySchedule() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        cell.checkpoint(() -> {
            CheckpointStorage.Stored taken = checkpoint();
            asked.countDown();
            return taken;
        });
        try (ScheduledBackups scheduled = new ScheduledBackups(config(target), 1, cell)) {
            scheduled.start();
            assertTrue(asked.await(30, TimeUnit.SECONDS));
        }
        try (ScheduledBackups off = new ScheduledBackups(config(null), 1, cell)) {
            off.start();
            assertEquals(BackupStatus.NONE, off.status());
        }
    }

    private static CellConfig config(@Nullable Path directory) {
        Settings settings = Settings.DEFAULT.with(BACKUP_EVERY_MS, 100);
        return new CellConfig(
                Backups.CELL,
                List.of(),
                settings,
                List.of(),
                List.of(),
                directory,
                null,
                CellConfig.Security.DEFAULT,
                false,
                Networks.NONE);
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(target)) {
            return files.map(each -> String.valueOf(each.getFileName()))
                    .sorted()
                    .toList();
        }
    }
}
