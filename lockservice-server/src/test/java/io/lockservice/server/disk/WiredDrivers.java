package io.lockservice.server.disk;

import static io.lockservice.settings.Setting.FILES_MAX_CONTENT_BYTES;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.checkpoint.RecoveredCheckpoints;
import io.lockservice.log.Configuration;
import io.lockservice.log.Journal;
import io.lockservice.log.Member;
import io.lockservice.process.Waiting;
import io.lockservice.replica.CellId;
import io.lockservice.replica.Message;
import io.lockservice.replica.Replica;
import io.lockservice.replica.ReplicaSettings;
import io.lockservice.server.driver.PeerLink;
import io.lockservice.server.driver.ReplicaDriver;
import io.lockservice.server.driver.StopOnDivergence;
import io.lockservice.server.storage.checkpoint.CheckpointStore;
import io.lockservice.server.storage.checkpoint.CheckpointWriter;
import io.lockservice.server.storage.journal.JournalSettings;
import io.lockservice.server.storage.journal.JournalWriter;
import io.lockservice.server.storage.journal.SegmentedJournal;
import io.lockservice.settings.Settings;
import io.lockservice.wire.Version;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** The drivers and storage of some replicas on one event loop, without servers or a network. A test can wrap their journals. */
final class WiredDrivers implements AutoCloseable {
    static final String NAME = "test";

    private final Vertx vertx = Vertx.vertx();
    private final Context context = vertx.getOrCreateContext();
    private final Map<Integer, ReplicaDriver> drivers = new TreeMap<>();
    private final ConcurrentLinkedQueue<Runnable> storage = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();

    /** The settings of each replica. */
    record Sizes(JournalSettings journal, Settings settings) {}

    /** Replicas 1 to {@code count}, each in its own directory. {@code disk} wraps their journals. */
    WiredDrivers(Path directory, int count, Sizes sizes, UnaryOperator<Journal> disk) throws IOException {
        Configuration all = new Configuration(IntStream.rangeClosed(1, count)
                .mapToObj(id -> new Member(id, id, true, "localhost", 1, 1))
                .toList());
        for (int id = 1; id <= count; id++) {
            drivers.put(id, driver(directory.resolve("data-" + id), id, all, sizes, disk));
        }
        drivers.values().forEach(driver -> driver.start());
    }

    private ReplicaDriver driver(Path data, int id, Configuration all, Sizes sizes, UnaryOperator<Journal> disk)
            throws IOException {
        Executor onLoop = task -> context.runOnContext(loop -> task.run());
        CheckpointStore store =
                CheckpointStore.open(Files.createDirectories(data).resolve("checkpoints"), NAME, 1 << 20);
        CheckpointWriter checkpoints = new CheckpointWriter(store, "checkpoints-" + id, store.recover(), onLoop);
        SegmentedJournal files = SegmentedJournal.openIn(
                Files.createDirectories(data.resolve("journal")),
                id,
                false,
                sizes.journal(),
                task -> new Thread(task).start());
        files.makeReserve();
        Journal journal = disk.apply(files);
        ReplicaSettings settings =
                new ReplicaSettings(NAME, id, 1, id, all, id, sizes.settings().with(FILES_MAX_CONTENT_BYTES, 1 << 20));
        Replica replica = new Replica(settings, RecoveredCheckpoints.NONE, journal::replay, System.nanoTime());
        JournalWriter writer = new JournalWriter(journal, "journal-" + id, onLoop);
        ReplicaDriver driver = new ReplicaDriver(
                vertx,
                context,
                replica,
                new ReplicaDriver.Parts(writer, new Loop(id), checkpoints),
                new StopOnDivergence(),
                failures::add);
        writer.start(driver::durable, driver::fail);
        storage.add(checkpoints::close);
        storage.add(writer::close);
        return driver;
    }

    /** Calls replica {@code id}. */
    CompletableFuture<Answer> call(int id, ClientCall call) {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        driver(id).call(call, 5_000, -1, answer::complete);
        return answer;
    }

    ReplicaDriver driver(int id) {
        return java.util.Objects.requireNonNull(drivers.get(id));
    }

    /** The replica that leads and serves; 0 if there is none. */
    int leader() {
        return drivers.entrySet().stream()
                .filter(each -> each.getValue().status().role().equals("leader")
                        && each.getValue().status().ready())
                .mapToInt(Map.Entry::getKey)
                .findFirst()
                .orElse(0);
    }

    List<Throwable> failures() {
        return List.copyOf(failures);
    }

    @Override
    public void close() {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        context.runOnContext(onLoop -> {
            drivers.values().forEach(ReplicaDriver::stop);
            stopped.complete(null);
        });
        Waiting.result(stopped);
        storage.forEach(Runnable::run);
        Waiting.result(vertx.close());
    }

    /** Passes messages to the other replicas on the same event loop. */
    private final class Loop implements PeerLink {
        private final int id;

        Loop(int id) {
            this.id = id;
        }

        @Override
        public void send(int to, Message message) {
            context.runOnContext(onLoop -> driver(to).received(id, id, Version.CURRENT, List.of(message)));
        }

        @Override
        public void members(Configuration configuration) {}

        @Override
        public void cellId(CellId id) {}

        @Override
        public void flush() {}
    }
}
