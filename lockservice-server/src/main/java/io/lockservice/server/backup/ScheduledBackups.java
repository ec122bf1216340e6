package io.lockservice.server.backup;

import static io.lockservice.settings.Setting.BACKUP_EVERY_MS;
import static io.lockservice.settings.Setting.BACKUP_KEEP;

import io.lockservice.replica.ReplicaStatus;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.driver.CheckpointStorage;
import io.lockservice.server.driver.ReplicaCalls;
import io.lockservice.settings.Settings;
import io.lockservice.text.FileFailure;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the scheduled backups of the cell while this replica is the leader. The age of the newest file in the directory
 * decides when the next backup is due. So a restart causes no extra backup, and neither does a change of leader if the
 * replicas share the directory. A backup takes as long as it needs, and the next one starts half a period after its end at the
 * earliest. A failure is logged and retried, and does not affect the replica.
 *
 * <p>Threading: uses its own thread, because a network disk may hang forever. {@link #status} can be called on any thread.
 */
public final class ScheduledBackups implements AutoCloseable {
    private static final long FIRST_RETRY_MS = 60_000;
    private static final long MAX_POLL_INTERVAL_MS = 10_000;
    private static final long MIN_POLL_INTERVAL_MS = 10;

    private static final Logger LOG = System.getLogger(ScheduledBackups.class.getName());

    private final Settings settings;
    private final int replicaId;
    private final ReplicaCalls replica;
    private final Clocks clocks;
    private final @Nullable BackupDirectory directory;
    private final String name;
    private @Nullable ScheduledThreadPoolExecutor thread;
    private @Nullable Future<?> looks;
    private volatile boolean stopping;
    private volatile BackupStatus status = BackupStatus.NONE;
    /** Whether a checkpoint was requested and has not arrived yet. */
    private boolean underWay;

    /** Since when this waits for a checkpoint or for the directory, or null if it does not. */
    private volatile @Nullable Long busySinceNanos;

    private boolean resting;
    private long restsUntilNanos;

    /**
     * Does nothing until {@link #start}.
     *
     * @param replica provides the checkpoints
     */
    public ScheduledBackups(CellConfig config, int replicaId, ReplicaCalls replica) {
        this(
                config.settings(),
                "backup-" + config.cell() + "-" + replicaId,
                replicaId,
                replica,
                config.backupDirectory() == null
                        ? null
                        : new BackupDirectory(config.backupDirectory(), config.cell(), replicaId),
                new Clocks(System::currentTimeMillis, System::nanoTime));
    }

    /** Wall clock in milliseconds since 1970, and a monotonic clock in nanoseconds. */
    record Clocks(LongSupplier unixMs, LongSupplier nanos) {}

    /** For tests, with their own directory and clocks. */
    ScheduledBackups(
            Settings settings,
            String name,
            int replicaId,
            ReplicaCalls replica,
            @Nullable BackupDirectory directory,
            Clocks clocks) {
        this.settings = settings;
        this.name = name;
        this.replicaId = replicaId;
        this.replica = replica;
        this.directory = directory;
        this.clocks = clocks;
    }

    /** Starts the schedule. Does nothing if the configuration has no directory for backups. Call it once. */
    public void start() {
        BackupDirectory target = directory;
        if (target == null) {
            return;
        }
        ScheduledThreadPoolExecutor one = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().daemon().name(name).factory(), new ThreadPoolExecutor.DiscardPolicy());
        thread = one;
        one.execute(() -> checkDirectory(target));
        long lookMs = Math.clamp(settings.get(BACKUP_EVERY_MS) / 10, MIN_POLL_INTERVAL_MS, MAX_POLL_INTERVAL_MS);
        looks = one.scheduleWithFixedDelay(() -> startIfDue(target, one), lookMs, lookMs, TimeUnit.MILLISECONDS);
    }

    /** Warns about a missing directory on every replica, not only on the leader. */
    private void checkDirectory(BackupDirectory target) {
        try {
            target.requireDirectory();
        } catch (IOException missing) {
            LOG.log(Level.WARNING, "{0}: no backup can be written: {1}", name, FileFailure.reason(missing));
        }
    }

    /** The result of the last backup. */
    public BackupStatus status() {
        return status;
    }

    /** What an operator must know of the leader's backups, or an empty text. It names no path, because anybody may read it. Any thread. */
    public String warning() {
        Long since = busySinceNanos;
        if (replica.status().leader() != replicaId) {
            return "";
        } else if (status.failures() > 0) {
            return "The last scheduled backup has failed: the log of this replica says why";
        }
        return since != null
                        && TimeUnit.NANOSECONDS.toMillis(clocks.nanos().getAsLong() - since)
                                > settings.get(BACKUP_EVERY_MS)
                ? "A scheduled backup takes longer than backup.everyMs: check the disk of backup.directory"
                : "";
    }

    /** Requests a checkpoint if a backup is due. {@code one} then runs the copy. */
    void startIfDue(BackupDirectory target, Executor one) {
        ReplicaStatus now = replica.status();
        if (!now.ready()
                || now.leader() != replicaId
                || underWay
                || (resting && clocks.nanos().getAsLong() - restsUntilNanos < 0)) {
            return;
        }
        busySinceNanos = clocks.nanos().getAsLong();
        target.cellId(now.cellId());
        try {
            if (isDue(target, now.revision())) {
                underWay = true;
                replica.checkpoint(now.revision(), stored -> one.execute(() -> write(target, stored)));
            } else {
                busySinceNanos = null;
            }
        } catch (IOException | RuntimeException failed) {
            failed(failed);
        }
    }

    /** A backup from the far future was written while a clock was wrong. It does not delay the next one. */
    private boolean isDue(BackupDirectory target, long revision) throws IOException {
        List<BackupDirectory.Backup> all = target.all(revision);
        if (all.isEmpty()) {
            return true;
        }
        long takenMs = all.getLast().takenAt().toEpochMilli();

        long ageMs = clocks.unixMs().getAsLong() - takenMs;
        if (ageMs < -settings.get(BACKUP_EVERY_MS)) {
            return true;
        }
        status = status.found(takenMs);
        return ageMs >= settings.get(BACKUP_EVERY_MS);
    }

    private void write(BackupDirectory target, CheckpointStorage.@Nullable Stored stored) {
        underWay = false;
        try {
            if (stored == null) {
                throw new IOException("no checkpoint could be written; the lines above say why");
            }
            long nowMs = clocks.unixMs().getAsLong();
            Path file = target.add(stored, Instant.ofEpochMilli(nowMs), () -> stopping);
            status = status.succeeded(nowMs);
            LOG.log(Level.INFO, "{0}: revision {1} is backed up in {2}", name, Long.toString(stored.revision()), file);
            // Even if the wall clock jumps, write at most two backups in a period.
            rest(settings.get(BACKUP_EVERY_MS) / 2);
            // If the state differs from that of the majority, the older backups may be the last correct ones.
            // If another replica leads by now, it may have written a newer backup than this one.
            if (!replica.differs() && replica.status().leader() == replicaId) {
                target.keepNewest(settings.getInt(BACKUP_KEEP), file, stored.revision());
            }
        } catch (IOException | RuntimeException failed) {
            failed(failed);
        }
    }

    private void failed(Exception cause) {
        if (stopping) {
            return;
        }
        status = status.failed(FileFailure.reason(cause));
        long retryMs = Math.min(settings.get(BACKUP_EVERY_MS), FIRST_RETRY_MS << Math.min(10, status.failures() - 1));
        rest(retryMs);
        LOG.log(
                Level.WARNING,
                "{0}: no backup could be written, trying again in {1} s: {2}",
                name,
                retryMs / 1_000,
                FileFailure.reason(cause));
    }

    private void rest(long forMs) {
        busySinceNanos = null;
        resting = true;
        restsUntilNanos = clocks.nanos().getAsLong() + TimeUnit.MILLISECONDS.toNanos(forMs);
    }

    /** Ends the current backup. If its disk hangs, the unfinished copy remains until the next backup. */
    @Override
    public void close() {
        stopping = true;
        ScheduledThreadPoolExecutor one = thread;
        if (one == null || looks == null) {
            return;
        }
        looks.cancel(true);
        one.shutdownNow();
        try {
            one.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException again) {
            Thread.currentThread().interrupt();
        }
    }
}
