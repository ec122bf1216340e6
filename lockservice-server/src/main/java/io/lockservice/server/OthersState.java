package io.lockservice.server;

import static io.lockservice.settings.Setting.FILES_MAX_CONTENT_BYTES;
import static io.lockservice.settings.Setting.PAXOS_LEASE_MS;

import io.lockservice.checkpoint.Checkpoint;
import io.lockservice.checkpoint.RestoredCheckpoint;
import io.lockservice.log.CheckpointName;
import io.lockservice.log.Chunk;
import io.lockservice.log.Configuration;
import io.lockservice.log.LogRecord;
import io.lockservice.paxos.PaxosMessage;
import io.lockservice.replica.Message;
import io.lockservice.server.bus.Incarnation;
import io.lockservice.server.bus.ReplicaBus;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.driver.CheckpointStorage;
import io.lockservice.server.driver.PeerLink;
import io.lockservice.server.storage.DataDirectory;
import io.lockservice.server.storage.DataDirectoryException;
import io.lockservice.server.storage.Difference;
import io.lockservice.server.storage.checkpoint.BackupFile;
import io.lockservice.server.storage.checkpoint.CheckpointStore;
import io.lockservice.server.storage.journal.SegmentedJournal;
import io.lockservice.transfer.TransferMessage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Replaces the state of this replica, which differs from that of the majority, by the state of the other replicas. The
 * replica keeps its log, its promises and its vote, because they are not affected.
 *
 * <p>This happens before the replica starts. A temporary replica with its own data and without a vote gets everything
 * that was chosen from the others, like a new replica, and sends them nothing else. Its checkpoint then becomes the
 * newest one of this replica. If the process crashes, this replica can still start from its own data, and the next
 * start continues.
 *
 * <p>Threading: one thread that may block.
 */
final class OthersState {
    private static final Logger LOG = System.getLogger(OthersState.class.getName());

    /**
     * Give up if there is no progress for this many leases. The other replicas are then unavailable, or are waiting
     * like this one.
     */
    private static final int LEASES_OF_SILENCE = 20;

    /**
     * Only transfers of this many different checkpoints count as progress. If none of them could be used, the next one
     * would probably not help.
     */
    private static final int MOST_FILES = 3;

    private static final long LOOK_EVERY_MS = 20;

    private final CellConfig config;
    private final CellConfig.Member member;
    private final DataDirectory own;

    OthersState(CellConfig config, CellConfig.Member member, DataDirectory own) {
        this.config = config;
        this.member = member;
        this.own = own;
    }

    /**
     * Sends only requests for data. The temporary replica uses this replica's address and id, so the others would treat
     * any other message as coming from this replica.
     */
    private record Asking(PeerLink peers) implements PeerLink {
        @Override
        public void send(int to, Message message) {
            boolean asks = (message instanceof Message.Consensus log && log.message() instanceof PaxosMessage.CatchUp)
                    || (message instanceof Message.Transferring file
                            && file.message() instanceof TransferMessage.Fetch);
            if (asks) {
                peers.send(to, message);
            }
        }

        @Override
        public void members(Configuration configuration) {
            peers.members(configuration);
        }

        @Override
        public void flush() {
            peers.flush();
        }
    }

    /** Gets the state of the others and adopts it. Changes nothing if no other replica provides its state. */
    void takeOver(Difference difference) throws Exception {
        LOG.log(
                Level.WARNING,
                "replica {0}: its state differed in its last run ({1}); fetching the state of the other replicas",
                member.id(),
                difference.reason());
        CheckpointStore checkpoints = own.openCheckpoints(config.settings().getInt(FILES_MAX_CONTENT_BYTES));
        long newestSlot = Math.max(difference.slot(), checkpoints.newestSlot());
        Optional<RestoredCheckpoint> given;
        try {
            given = ask(own.forOthersState(), newestSlot);
        } catch (Exception failed) {
            // Whatever failed, this replica's own data is unchanged.
            given = nothing(String.valueOf(failed.getMessage()));
        }
        if (given.isPresent()) {
            try {
                adopt(given.get(), difference.reason(), checkpoints);
            } catch (IOException full) {
                nothing("that of the others could not be written: " + full.getMessage());
            }
        }
        try {
            own.forgetOthersState();
        } catch (DataDirectoryException left) {
            LOG.log(Level.WARNING, "replica {0}: continues: {1}", member.id(), left.getMessage());
        }
    }

    private Optional<RestoredCheckpoint> ask(Path directory, long slot) throws Exception {
        try (Undo undo = new Undo()) {
            DataDirectory data = DataDirectory.open(directory, config.cell(), member.id());
            undo.later(data::close);
            ReplicaBus bus = Waiting.on(
                    ReplicaBus.open(config, member.id(), new Incarnation(own.incarnation(), data.dataIncarnation())));
            undo.later(() -> Waiting.briefly(bus.close()));
            CompletableFuture<Throwable> failure = new CompletableFuture<>();
            ReplicaParts parts =
                    ReplicaParts.recover(config, member, true, data, bus, new Asking(bus), failure::complete);
            undo.later(parts::closeStorage);
            undo.later(() -> Waiting.onLoop(bus.context(), () -> {
                parts.driver().halt();
                return Future.succeededFuture();
            }));
            Answers answers = new Answers();
            Waiting.onLoop(bus.context(), () -> {
                bus.receiver((from, sender, version, messages) -> {
                    messages.forEach(answers::heard);
                    parts.driver().received(from, sender, version, messages);
                });
                parts.driver().start();
                return Future.succeededFuture();
            });
            while (parts.driver().status().appliedSlot() < slot) {
                answers.applied(parts.driver().status().appliedSlot());
                if (answers.quietMs() > LEASES_OF_SILENCE * config.settings().get(PAXOS_LEASE_MS)) {
                    return nothing("no other replica gives its state");
                }
                try {
                    return nothing(String.valueOf(
                            failure.get(LOOK_EVERY_MS, TimeUnit.MILLISECONDS).getMessage()));
                } catch (TimeoutException goesOn) {
                    // The temporary replica is still catching up.
                }
            }
            Promise<CheckpointStorage.Stored> taken = Promise.promise();
            parts.driver().checkpoint(parts.driver().status().revision(), stored -> {
                if (stored == null) {
                    taken.fail("no checkpoint could be written");
                } else {
                    taken.complete(stored);
                }
            });
            Path file = Waiting.on(taken.future()).file();
            return Optional.of(
                    BackupFile.read(file, config.cell(), config.settings().getInt(FILES_MAX_CONTENT_BYTES)));
        }
    }

    private Optional<RestoredCheckpoint> nothing(String why) {
        LOG.log(Level.WARNING, "replica {0}: continues with its own state: {1}", member.id(), why);
        return Optional.empty();
    }

    /**
     * Makes the state of the others the newest checkpoint. First records in the journal that the log up to that slot
     * comes from a checkpoint, because the values that this replica accepted for these slots may not be the chosen
     * ones. That record is harmless without the checkpoint. After a crash at any point, there is either a checkpoint
     * from before the difference or only the state of the others.
     */
    private void adopt(RestoredCheckpoint given, String reason, CheckpointStore checkpoints) throws IOException {
        Configuration members = given.configuration();
        if (!members.isFounded()) {
            // The temporary replica applied the log from its beginning.
            // The log does not contain the initial members.
            RestoredCheckpoint before = checkpoints.recover().newest();
            members = before == null ? members : before.configuration();
        }
        try (SegmentedJournal journal = own.openJournal(ReplicaParts.journalSettings(config), given.slot())) {
            journal.replay(record -> {});
            journal.append(List.of(new LogRecord.Installed(given.slot())));
        }
        CheckpointName name = checkpoints.take(
                new Checkpoint(given.slot(), members, given.state().snapshot()));
        own.differs(new Difference(name.slot(), reason));
        checkpoints.setAsideOthers(name.slot());
        own.differs(null);
        LOG.log(Level.INFO, "replica {0}: continues with the state of the others: {1}", member.id(), name);
    }

    /**
     * Measures the time since the last progress. Fetching a checkpoint again, because it could not be read, is not
     * progress.
     */
    private static final class Answers {
        private volatile long nanos = System.nanoTime();
        private long appliedSlot;
        private final Map<CheckpointName, Long> fetchedBytes = new HashMap<>();

        /** Called on the event loop. */
        void heard(Message message) {
            if (message instanceof Message.Transferring file
                    && file.message() instanceof TransferMessage.Fetched fetched) {
                Chunk chunk = fetched.chunk();
                boolean isAnother = !fetchedBytes.containsKey(chunk.name());
                long before = fetchedBytes.getOrDefault(chunk.name(), 0L);
                if (chunk.endOffset() > before && (!isAnother || fetchedBytes.size() < MOST_FILES)) {
                    fetchedBytes.put(chunk.name(), chunk.endOffset());
                    nanos = System.nanoTime();
                }
            }
        }

        /** Called on the waiting thread. */
        void applied(long slot) {
            if (slot > appliedSlot) {
                appliedSlot = slot;
                nanos = System.nanoTime();
            }
        }

        long quietMs() {
            return (System.nanoTime() - nanos) / 1_000_000;
        }
    }
}
