package io.lockservice.server;

import static io.lockservice.settings.Setting.FILES_MAX_CONTENT_BYTES;
import static io.lockservice.settings.Setting.PAXOS_LEASE_MS;

import io.lockservice.checkpoint.RestoredCheckpoint;
import io.lockservice.log.CheckpointName;
import io.lockservice.log.Chunk;
import io.lockservice.log.Configuration;
import io.lockservice.paxos.PaxosMessage;
import io.lockservice.replica.CellId;
import io.lockservice.replica.Message;
import io.lockservice.server.bus.Incarnation;
import io.lockservice.server.bus.ReplicaBus;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.driver.CheckpointStorage;
import io.lockservice.server.driver.PeerLink;
import io.lockservice.server.recovery.MajorityStateFetch;
import io.lockservice.server.storage.DataDirectory;
import io.lockservice.server.storage.checkpoint.BackupFile;
import io.lockservice.transfer.TransferMessage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Fetches the state of the other replicas for one whose state differs. It has data of its own and no vote, gets everything
 * that was chosen like a new replica, and sends the others nothing else.
 *
 * <p>Threading: one thread that may block.
 *
 * @param incarnation that of this process
 */
record TemporaryReplica(CellConfig config, CellConfig.Member member, CellId cellId, long incarnation)
        implements MajorityStateFetch.Source {
    /**
     * Give up if there is no progress for this many leases. The other replicas are then unavailable, or are waiting
     * like this one.
     */
    private static final int LEASES_OF_SILENCE = 20;

    /**
     * Only transfers of this many different checkpoints count as progress. If none of them could be used, the next one
     * would probably not help.
     */
    private static final int MAX_FILES = 3;

    private static final long POLL_INTERVAL_MS = 20;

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
        public void cellId(CellId id) {
            peers.cellId(id);
        }

        @Override
        public void flush() {
            peers.flush();
        }
    }

    @Override
    public RestoredCheckpoint fetch(DataDirectory data, long slot) throws Exception {
        try (CloseOnFailure cleanup = new CloseOnFailure()) {
            ReplicaBus bus = BlockingFutures.on(
                    ReplicaBus.open(config, member.id(), new Incarnation(incarnation, data.dataIncarnation())));
            cleanup.add(() -> BlockingFutures.briefly(bus.close()));
            CompletableFuture<Throwable> failure = new CompletableFuture<>();
            ReplicaParts parts =
                    ReplicaParts.recover(config, member, true, data, cellId, bus, new Asking(bus), failure::complete);
            cleanup.add(parts::closeStorage);
            cleanup.add(() -> BlockingFutures.onLoop(bus.context(), () -> {
                parts.driver().halt();
                return Future.succeededFuture();
            }));
            Answers answers = new Answers();
            BlockingFutures.onLoop(bus.context(), () -> {
                bus.receiver(parts.driver()::judge, (from, sender, version, messages) -> {
                    messages.forEach(answers::heard);
                    parts.driver().received(from, sender, version, messages);
                });
                parts.driver().start();
                return Future.succeededFuture();
            });
            while (parts.driver().status().appliedSlot() < slot) {
                answers.recordProgress(
                        parts.driver().status().appliedSlot(), parts.driver().isInstalling());
                if (answers.quietMs() > LEASES_OF_SILENCE * config.settings().get(PAXOS_LEASE_MS)) {
                    throw new IOException("no other replica gives its state");
                }
                try {
                    Throwable cause = failure.get(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS);
                    throw new IOException(cause.getMessage(), cause);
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
            Path file = BlockingFutures.on(taken.future()).file();
            return BackupFile.read(file, config.cell(), config.settings().getInt(FILES_MAX_CONTENT_BYTES));
        }
    }

    /**
     * Measures the time since the last progress. Fetching a checkpoint again, because it could not be read, is not
     * progress.
     */
    private static final class Answers {
        private volatile long nanos = System.nanoTime();
        private boolean wasInstalling;
        private long lookedNanos = System.nanoTime();
        private long appliedSlot;
        private final Map<CheckpointName, Long> fetchedBytes = new HashMap<>();

        /** Called on the event loop. */
        void heard(Message message) {
            if (message instanceof Message.Transferring file
                    && file.message() instanceof TransferMessage.Fetched fetched) {
                Chunk chunk = fetched.chunk();
                boolean isAnother = !fetchedBytes.containsKey(chunk.name());
                long before = fetchedBytes.getOrDefault(chunk.name(), 0L);
                if (chunk.endOffset() > before && (!isAnother || fetchedBytes.size() < MAX_FILES)) {
                    fetchedBytes.put(chunk.name(), chunk.endOffset());
                    nanos = System.nanoTime();
                }
            }
        }

        /**
         * Called on the waiting thread. Reading a fetched checkpoint takes minutes if it is large. That time is no silence of
         * the others, so it does not count.
         */
        void recordProgress(long slot, boolean isInstalling) {
            long nowNanos = System.nanoTime();
            if (slot > appliedSlot) {
                appliedSlot = slot;
                nanos = nowNanos;
            } else if (isInstalling || wasInstalling) {
                long progressNanos = nanos;
                nanos = progressNanos + (nowNanos - lookedNanos);
            }
            wasInstalling = isInstalling;
            lookedNanos = nowNanos;
        }

        long quietMs() {
            return (System.nanoTime() - nanos) / 1_000_000;
        }
    }
}
