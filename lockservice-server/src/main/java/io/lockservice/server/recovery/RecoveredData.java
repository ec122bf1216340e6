package io.lockservice.server.recovery;

import static io.lockservice.settings.Setting.DISK_RESERVE_BYTES;
import static io.lockservice.settings.Setting.FILES_MAX_CONTENT_BYTES;
import static io.lockservice.settings.Setting.JOURNAL_SEGMENT_BYTES;
import static io.lockservice.settings.Setting.PAXOS_LEASE_MS;

import io.lockservice.bootstrap.RestoredBackup;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.storage.DataDirectory;
import io.lockservice.server.storage.DataFile;
import io.lockservice.server.storage.DirectoryIdentity;
import io.lockservice.server.storage.DivergenceMarker;
import io.lockservice.server.storage.GrantedLeases;
import io.lockservice.server.storage.UnusableDataException;
import io.lockservice.server.storage.checkpoint.CheckpointStore;
import io.lockservice.server.storage.checkpoint.DamagedCheckpoint;
import io.lockservice.server.storage.files.UnreadableFile;
import io.lockservice.server.storage.journal.JournalSettings;
import io.lockservice.server.storage.journal.SegmentedJournal;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * What a replica starts from.
 *
 * @param checkpoints the checkpoint from which the state is computed, and those before it
 * @param backup a restored backup from which the cell can be bootstrapped, or null if there is none
 * @param difference how the state differed from that of the majority, or null if it did not
 * @param journal open, but not replayed yet
 * @param wasInCell whether this replica was ever in a cell, with these data or with earlier ones
 */
public record RecoveredData(
        CheckpointStore store,
        CheckpointStore.Recovered checkpoints,
        @Nullable RestoredBackup backup,
        @Nullable DivergenceMarker difference,
        SegmentedJournal journal,
        GrantedLeases leases,
        boolean wasInCell) {
    private static final Logger LOG = System.getLogger(RecoveredData.class.getName());

    /**
     * Chooses the checkpoint and opens the journal. Blocks.
     *
     * @throws UnusableDataException if the directory was restored from a backup and that checkpoint is lost
     * @throws io.lockservice.server.storage.journal.JournalCorruption if the journal is missing, or needs a checkpoint that
     *     is missing
     */
    public static RecoveredData read(CellConfig config, DataDirectory directory) throws IOException {
        Path path = directory.path();
        CheckpointStore store = directory.openCheckpoints(config.settings().getInt(FILES_MAX_CONTENT_BYTES));
        RestoredBackup backup = backup(directory, store, config.replicas().size() > 1);
        DivergenceMarker known = directory.difference();
        CheckpointStore.Recovered checkpoints = known == null ? store.recover() : store.recoverBefore(known.slot());
        for (String each : checkpoints.damaged()) {
            LOG.log(
                    Level.WARNING,
                    "replica {0}: a checkpoint is damaged and was set aside. Its content is restored from an older"
                            + " one, the journal and the other replicas: {1}",
                    directory.identity().replicaId(),
                    each);
        }
        long slot = checkpoints.newest() == null ? 0 : checkpoints.newest().slot();
        refuseLostRestore(directory, slot);
        SegmentedJournal journal = directory.openJournal(journalSettings(config), slot);
        GrantedLeases leases = GrantedLeases.open(directory, config.settings().get(PAXOS_LEASE_MS));
        boolean wasInCell = DataFile.REJOINING.isIn(path)
                || DataFile.MEMBERS.isIn(path)
                || !Quarantine.in(path).isEmpty();
        return new RecoveredData(store, checkpoints, backup, known, journal, leases, wasInCell);
    }

    /**
     * The restored backup that the cell of this replica can start from, or null if there is none.
     *
     * @param isOneOfSeveral whether the cell has several replicas. They must first agree on the backup to start from,
     *     while a single replica uses it as its own checkpoint
     */
    private static @Nullable RestoredBackup backup(
            DataDirectory directory, CheckpointStore store, boolean isOneOfSeveral) throws IOException {
        if (directory.members() != null) {
            // This replica's cell was bootstrapped with other data.
            return null;
        }
        DirectoryIdentity identity = directory.identity();
        if (!identity.journalMade() && isOneOfSeveral) {
            store.holdBack(identity.restoredRevision());
        }
        RestoredBackup backup;
        try {
            backup = store.heldBack();
        } catch (DamagedCheckpoint | UnreadableFile damaged) {
            throw lostRestore(directory);
        }
        if (backup != null && identity.restoredSlot() > 0) {
            directory.become(identity.restoredAt(0, 0));
        }
        return backup;
    }

    /**
     * Fails if a restored checkpoint is lost. No other replica has it, so this replica would bootstrap an empty cell
     * without it. A directory that an earlier version restored has no record of that, but it contains checkpoint files
     * and no journal yet.
     */
    private static void refuseLostRestore(DataDirectory directory, long checkpointSlot) throws IOException {
        DirectoryIdentity identity = directory.identity();
        boolean isRestored = identity.restoredSlot() > 0
                || (!identity.journalMade() && CheckpointStore.hasAny(DataFile.CHECKPOINTS.in(directory.path())));
        if (isRestored && checkpointSlot < Math.max(1, identity.restoredSlot())) {
            throw lostRestore(directory);
        }
    }

    private static UnusableDataException lostRestore(DataDirectory directory) {
        return new UnusableDataException("The data directory " + directory.path() + " was made from a backup, and the"
                + " checkpoint in it is missing or damaged: it was not copied as a whole, or the disk has lost it."
                + " Move the directory away and restore the backup again.");
    }

    static JournalSettings journalSettings(CellConfig config) {
        JournalSettings usual = JournalSettings.DEFAULT;
        int segmentBytes = config.settings().getInt(JOURNAL_SEGMENT_BYTES);
        return new JournalSettings(
                Math.min(segmentBytes, usual.firstSegmentBytes()),
                segmentBytes,
                config.settings().getInt(DISK_RESERVE_BYTES),
                usual.batchBytes());
    }
}
