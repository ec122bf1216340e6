package io.lockservice.server.storage.checkpoint;

import static io.lockservice.process.Capability.LINUX;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.checkpoint.Checkpoint;
import io.lockservice.checkpoint.KeptCheckpoints;
import io.lockservice.log.CheckpointName;
import io.lockservice.log.Chunk;
import io.lockservice.log.Configuration;
import io.lockservice.log.Member;
import io.lockservice.process.Needs;
import io.lockservice.process.Waiting;
import io.lockservice.server.driver.CheckpointStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class CheckpointWriterTest {
    private static final Configuration ALONE =
            new Configuration(List.of(new Member(1, 77, true, "localhost", 7401, 7301)));

    @TempDir
    private Path directory;

    private final List<String> told = Collections.synchronizedList(new ArrayList<>());
    private final StateMachine state = new StateMachine("test", 1_000);

    @Test
    void reportsEachCheckpointOnceAndKnowsTheNewest() throws IOException {
        try (CheckpointWriter writer = writer()) {
            take(writer, 4);
            take(writer, 9);
        }
        assertEquals(List.of("taken 4", "taken 9"), told);
        CheckpointStorage.Stored newest = writer().newest();
        assertEquals(9, newest == null ? 0 : newest.slot());
    }

    @Test
    void anEarlyCheckpointStaysBesideTheOthersUntilTheNext() throws IOException {
        List<KeptCheckpoints> kept = List.of(
                KeptCheckpoints.TWO,
                KeptCheckpoints.TWO,
                new KeptCheckpoints(0, 3),
                new KeptCheckpoints(3, 3),
                new KeptCheckpoints(4, 2));
        List<Set<Long>> slots = new ArrayList<>();
        for (int i = 0; i < kept.size(); i++) {
            try (CheckpointWriter writer = writer()) {
                writer.take(
                        new Checkpoint(i + 1, ALONE, state.snapshot()), kept.get(i), stored -> {}, (slot, why) -> {});
            }
            slots.add(CheckpointStore.ownIn(directory).keySet());
        }

        assertEquals(
                List.of(Set.of(1L), Set.of(1L, 2L), Set.of(1L, 2L, 3L), Set.of(1L, 2L, 4L), Set.of(2L, 5L)), slots);
    }

    /** Otherwise a backup would claim a revision that its file does not contain. */
    @Test
    void aRecoveredCheckpointKeepsTheRevisionOfItsFile() throws IOException {
        try (CheckpointWriter writer = writer()) {
            state.riseTo(9);
            take(writer, 9);
        }
        CheckpointStore store = CheckpointStore.open(directory, "test", 1_000);
        CheckpointStore.Recovered recovered = store.recover();
        Objects.requireNonNull(recovered.newest()).state().riseTo(12);
        try (CheckpointWriter restarted = new CheckpointWriter(store, "test", recovered, Runnable::run)) {
            CheckpointStorage.Stored found = Objects.requireNonNull(restarted.newest());
            assertEquals(9, found.revision());
            assertEquals(9, found.epoch());
        }
    }

    @Test
    void countsCheckpoints() throws IOException {
        CheckpointWriter writer = writer();
        assertEquals(new CheckpointCounters(0, 0, 0, -1, 0, 0), writer.counters());
        try (writer) {
            take(writer, 4);
            take(writer, 9);
        }
        CheckpointCounters counters = writer.counters();
        assertEquals(2, counters.taken());
        assertEquals(0, counters.refused());
        assertEquals(9, counters.newestSlot());
        assertEquals(Files.size(directory.resolve("checkpoint-0000000000000000009")), counters.newestBytes());
        assertTrue(counters.lastNanos() > 0, counters.toString());

        CheckpointCounters restarted = writer().counters();
        assertEquals(
                new CheckpointCounters(0, 0, 0, -1, 9, counters.newestBytes()), restarted, "found, not taken again");
    }

    @Test
    void theWorkCountsEachRecordAsWrittenAndAsVerified() throws IOException {
        CheckpointStore store = CheckpointStore.open(directory, "test", 1_000);
        CheckpointWork work = CheckpointWork.hurried();
        CheckpointName name = store.take(CheckpointFixture.checkpoint(7, 300), work);
        long records = CheckpointSummary.of(store.fileOf(name)).records();
        CheckpointStorage.Writing done = work.progress(5);
        assertEquals(new CheckpointStorage.Writing(5, records, true, records, done.workedBytes()), done);
        assertTrue(done.workedBytes() > 2 * name.lengthBytes(), "the checksums count, too");
    }

    @Test
    void aStopDoesNotWaitForALargeCheckpoint() throws IOException {
        StateMachine large = new StateMachine("test", 1 << 20);
        Content content = new Content(new byte[1 << 20]);
        for (long call = 1; call <= (4 * CheckpointWriter.FINISHED_AT_STOP_BYTES) >> 20; call++) {
            Request write = new Request.WriteFile(new Name("/ls/test/f" + call), content, Condition.NONE, false, false);
            large.apply(new Command.Client(large.epoch(), new RequestId(1, 1, call, call), ClientCall.of(write)));
        }
        try (CheckpointWriter writer = writer()) {
            writer.take(
                    new Checkpoint(4, ALONE, large.snapshot()),
                    KeptCheckpoints.TWO,
                    stored -> told.add("taken"),
                    (slot, why) -> told.add(why));
            assertEquals(
                    large.revision(), Objects.requireNonNull(writer.writing()).revision());
        }
        assertEquals(List.of(), told);
        try (Stream<Path> left = Files.list(directory)) {
            assertEquals(List.of(), left.toList());
        }
    }

    /** A deleted file uses disk space as long as it is open. */
    @Test
    @Needs(LINUX)
    void closesAFileSomeTimeAfterAPeerReadIt() throws Exception {
        Path opened = Path.of("/proc/self/fd");
        CheckpointStore store = CheckpointStore.open(directory, "test", 1_000);
        try (CheckpointWriter writer = new CheckpointWriter(store, "test", store.recover(), Runnable::run, 1_000_000)) {
            CompletableFuture<CheckpointStorage.Stored> taken = new CompletableFuture<>();
            writer.take(
                    new Checkpoint(4, ALONE, state.snapshot()),
                    KeptCheckpoints.TWO,
                    taken::complete,
                    (slot, why) -> taken.cancel(true));
            CheckpointStorage.Stored stored = taken.get(30, TimeUnit.SECONDS);
            CompletableFuture<Chunk> read = new CompletableFuture<>();
            writer.read(stored.name(), 0, 10, read::complete);
            assertEquals(10, read.get(30, TimeUnit.SECONDS).bytes().length);
            Waiting.until("the file is closed", () -> !isOpen(opened, stored.file()));
        }
    }

    private static boolean isOpen(Path opened, Path file) throws IOException {
        try (Stream<Path> all = Files.list(opened)) {
            for (Path each : all.toList()) {
                try {
                    if (Files.readSymbolicLink(each).equals(file)) {
                        return true;
                    }
                } catch (NoSuchFileException closed) {
                    // It was closed after the listing.
                }
            }
        }
        return false;
    }

    @Test
    void succeedsIfAnOldCheckpointCannotBeDeleted() throws IOException {
        // Nobody, not even root, can delete a directory that is not empty.
        Files.createDirectories(
                directory.resolve("checkpoint-0000000000000000001").resolve("stuck"));
        try (CheckpointWriter writer = new CheckpointWriter(
                CheckpointStore.open(directory, "test", 1_000),
                "test",
                new CheckpointStore.Recovered(List.of(), null, 0, 0, List.of()),
                Runnable::run)) {
            take(writer, 4);
            take(writer, 5);
        }
        assertEquals(List.of("taken 4", "taken 5"), told);
    }

    @Test
    void reportsACheckpointThatCannotBeWritten() throws IOException {
        // The unfinished file cannot replace a directory that is not empty.
        CheckpointWriter refusing = writer();
        try (CheckpointWriter writer = refusing) {
            Path inTheWay = directory.resolve("checkpoint.new").resolve("stuck");
            Files.createDirectories(inTheWay);
            take(writer, 4);
        }
        assertEquals(List.of("refused 4"), told);
        assertEquals(new CheckpointCounters(0, 1, 0, -1, 0, 0), refusing.counters());
    }

    private CheckpointWriter writer() throws IOException {
        CheckpointStore store = CheckpointStore.open(directory, "test", 1_000);
        return new CheckpointWriter(store, "test", store.recover(), Runnable::run);
    }

    private void take(CheckpointWriter writer, long slot) {
        writer.take(
                new Checkpoint(slot, ALONE, state.snapshot()),
                KeptCheckpoints.TWO,
                stored -> told.add("taken " + stored.slot()),
                (refusedSlot, reason) -> told.add("refused " + refusedSlot));
    }
}
