package io.lockservice.server.recovery;

import static io.lockservice.settings.Setting.FILES_MAX_CONTENT_BYTES;

import io.lockservice.checkpoint.Checkpoint;
import io.lockservice.checkpoint.RestoredCheckpoint;
import io.lockservice.log.CheckpointName;
import io.lockservice.log.Configuration;
import io.lockservice.log.LogRecord;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.storage.DataDirectory;
import io.lockservice.server.storage.DataFile;
import io.lockservice.server.storage.DivergenceMarker;
import io.lockservice.server.storage.checkpoint.CheckpointStore;
import io.lockservice.server.storage.journal.SegmentedJournal;
import io.lockservice.text.FileFailure;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;

/**
 * Replaces the state of this replica, which differs from that of the majority, by the state of the other replicas. The
 * replica keeps its log, its promises and its vote, because they are not affected.
 *
 * <p>This happens before the replica starts. The state is collected in a data directory of its own, and then becomes the
 * newest checkpoint of this replica. If the process crashes, this replica can still start from its own data, and the next
 * start continues.
 *
 * <p>Threading: one thread that may block.
 */
public final class MajorityStateFetch {
    private static final Logger LOG = System.getLogger(MajorityStateFetch.class.getName());

    private final CellConfig config;
    private final int self;
    private final DataDirectory own;
    private final Path collected;

    /** For the replica that has opened {@code own}. */
    public MajorityStateFetch(CellConfig config, DataDirectory own) {
        this.config = config;
        this.self = own.identity().replicaId();
        this.own = own;
        this.collected = DataFile.STATE_OF_OTHERS.in(own.path());
    }

    /** The other replicas. */
    public interface Source {
        /**
         * Their state at {@code slot} or later. Throws an exception with the reason if they do not give it.
         *
         * @param scratch has what an interrupted attempt has collected
         */
        RestoredCheckpoint fetch(DataDirectory scratch, long slot) throws Exception;
    }

    /** Adopts the state of the others if that of this replica differs. Changes nothing if they do not give it. */
    public void takeOverIfNeeded(Source others) throws IOException {
        DivergenceMarker difference = own.difference();
        if (difference != null && Recovery.isOneOfSeveral(config, self, own.path())) {
            takeOver(difference, others);
        }
        try {
            // Also without a difference: the process before may have died just after it had adopted the state.
            DataDirectory.delete(collected);
        } catch (IOException left) {
            LOG.log(Level.WARNING, "replica {0}: could not delete {1}: {2}", self, collected, FileFailure.reason(left));
        }
    }

    private void takeOver(DivergenceMarker difference, Source others) throws IOException {
        LOG.log(
                Level.WARNING,
                "replica {0}: its state differed in its last run ({1}); fetching the state of the other replicas",
                self,
                difference.reason());
        CheckpointStore checkpoints = own.openCheckpoints(config.settings().getInt(FILES_MAX_CONTENT_BYTES));
        long newestSlot = Math.max(difference.slot(), checkpoints.newestSlot());
        RestoredCheckpoint given;
        try (DataDirectory scratch = openScratch()) {
            given = others.fetch(scratch, newestSlot);
        } catch (Exception failed) {
            // Whatever failed, this replica's own data is unchanged.
            keepOwn(String.valueOf(failed.getMessage()));
            return;
        }
        try {
            adopt(given, difference.reason(), checkpoints);
        } catch (IOException full) {
            keepOwn("that of the others could not be written: " + full.getMessage());
        }
    }

    private DataDirectory openScratch() throws IOException {
        if (!DataFile.IDENTITY.isIn(collected)) {
            // A crash has interrupted its deletion.
            DataDirectory.delete(collected);
        }
        return DirectoryOpener.open(collected, config.cell(), self);
    }

    private void keepOwn(String why) {
        LOG.log(Level.WARNING, "replica {0}: continues with its own state: {1}", self, why);
    }

    /**
     * Makes the state of the others the newest checkpoint. First records in the journal that the log up to that slot
     * comes from a checkpoint, because the values that this replica accepted for these slots may not be the chosen
     * ones. That record is harmless without the checkpoint. After a crash at any point, there is either a checkpoint
     * from before the difference or only the state of the others.
     */
    private void adopt(RestoredCheckpoint given, String reason, CheckpointStore checkpoints) throws IOException {
        Configuration members = given.configuration();
        if (!members.isBootstrapped()) {
            // The temporary replica applied the log from its beginning.
            // The log does not contain the initial members.
            RestoredCheckpoint before = checkpoints.recover().newest();
            members = before == null ? members : before.configuration();
        }
        try (SegmentedJournal journal = own.openJournal(RecoveredData.journalSettings(config), given.slot())) {
            journal.replay(_ -> {});
            journal.append(List.of(new LogRecord.Installed(given.slot())));
        }
        CheckpointName name = checkpoints.take(
                new Checkpoint(given.slot(), members, given.state().snapshot()));
        own.differs(new DivergenceMarker(name.slot(), reason));
        checkpoints.setAsideOthers(name.slot());
        own.differs(null);
        LOG.log(Level.INFO, "replica {0}: continues with the state of the others: {1}", self, name);
    }
}
