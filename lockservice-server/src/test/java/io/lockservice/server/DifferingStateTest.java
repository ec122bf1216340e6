package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.command.CommandCodec;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.checkpoint.Checkpoint;
import io.lockservice.local.LocalCell;
import io.lockservice.log.Configuration;
import io.lockservice.log.LogEntry;
import io.lockservice.log.LogRecord;
import io.lockservice.log.Member;
import io.lockservice.log.ProposalNumber;
import io.lockservice.log.Value;
import io.lockservice.process.Waiting;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.driver.DifferingLog;
import io.lockservice.server.driver.ReplicaDiverged;
import io.lockservice.server.recovery.DirectoryOpener;
import io.lockservice.server.storage.DataDirectory;
import io.lockservice.server.storage.DivergenceMarker;
import io.lockservice.server.storage.journal.JournalSettings;
import io.lockservice.server.storage.journal.SegmentedJournal;
import io.lockservice.wire.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica whose state differs from that of a majority never sets its data aside. */
@Tag("slow")
final class DifferingStateTest {
    private static final String COMPARING = "digest: {everySlots: " + DifferingLog.EVERY_SLOTS + "}\n";
    /** Short, so that missing peers are noticed soon. */
    private static final String SOON = "paxos: {leaseMs: 200, heartbeatMs: 50}\n";

    @TempDir
    private Path directory;

    @Test
    void theOnlyReplicaOfACellKeepsServingAndReportsTheDifference() throws Exception {
        try (LocalCell cell = new LocalCell(directory, 1, COMPARING)) {
            differingLog(cell.data(1), List.of());
            for (int start = 1; start <= 2; start++) {
                cell.start(1);
                cell.awaitReady(1);
                assertEquals(
                        201,
                        cell.send(1, "PUT", "/v1/files/ls/test/f" + start, "x").statusCode());
                String health = cell.send(1, "GET", "/health/ready", "").body();
                assertTrue(health.contains("\"ready\":true") && health.contains("not what a majority had"), health);
                Waiting.until(
                        "it is written down", () -> Files.exists(cell.data(1).resolve("differs")));
                assertFalse(cell.stopped().isDone());
                cell.stop(1);
            }
            expectOwnData(cell, 1);
        }
    }

    @Test
    void anOperatorAcceptsTheStateAsItIs() throws Exception {
        try (LocalCell cell = new LocalCell(directory, 1, COMPARING)) {
            differingLog(cell.data(1), List.of());
            cell.start(1);
            cell.awaitReady(1);
            Path mark = cell.data(1).resolve("differs");
            Waiting.until("it is written down", () -> Files.exists(mark));
            assertEquals(200, cell.send(1, "GET", "/v1/cell/checkpoint", "").statusCode());
            cell.stop(1);
            Files.delete(mark);
            cell.start(1);
            cell.awaitReady(1);
            String health = cell.send(1, "GET", "/health/ready", "").body();
            assertFalse(health.contains("not what a majority had"), health);
            assertFalse(Files.exists(mark));
        }
    }

    @Test
    void aReplicaOfSeveralStopsAndRecordsTheDifference() throws Exception {
        try (LocalCell cell = new LocalCell(directory, 3, COMPARING + SOON)) {
            differingLog(cell.data(1), List.of(other(2), other(3)));
            cell.start(1);
            assertInstanceOf(ReplicaDiverged.class, cell.stopped().get(30, TimeUnit.SECONDS));
            assertTrue(Files.exists(cell.data(1).resolve("differs")));
            cell.stop(1);
            // The other replicas are stopped, so this one may have the only data.
            cell.start(1);
            Waiting.until("it goes on", () -> cell.replica(1).status().appliedSlot() > DifferingLog.EVERY_SLOTS);
            assertFalse(cell.stopped().isDone());
            expectOwnData(cell, 1);
        }
    }

    /** Only the state is replaced; the log and the vote are still valid. */
    @Test
    void itTakesTheStateOfTheOthersAndKeepsItsVote() throws Exception {
        try (LocalCell cell = new LocalCell(directory, 3, SOON)) {
            cell.start(1, 2, 3);
            cell.awaitReady(1, 2, 3);
            assertEquals(
                    201, cell.send(1, "PUT", "/v1/files/ls/test/f", "right").statusCode());
            long revision = cell.replica(1).status().revision();
            Waiting.until("3 has it", () -> cell.replica(3).status().revision() >= revision);
            long slot = cell.replica(3).status().appliedSlot();
            cell.stop(3);
            long data = spoil(cell, List.of(1, 2, 3), 3, slot, slot);
            cell.start(3);
            cell.awaitReady(3);
            assertEquals(
                    "right",
                    cell.send(3, "GET", "/v1/files/ls/test/f?consistency=stale", "")
                            .body());
            assertFalse(Files.exists(cell.data(3).resolve("differs")));
            assertFalse(Files.exists(cell.data(3).resolve("state-of-others")));
            expectOwnData(cell, 3);
            cell.stop(1);
            Waiting.until(
                    "2 and 3 are a majority", () -> cell.replica(3).status().ready());
            assertEquals(200, cell.send(3, "PUT", "/v1/files/ls/test/f", "on").statusCode());
            cell.stop(3);
            try (DataDirectory same = DirectoryOpener.open(cell.data(3), "test", 3)) {
                assertEquals(data, same.dataIncarnation());
            }
        }
    }

    /** Like an upgrade with a bug, with a supervisor that restarts each replica. */
    @Test
    void ifAllDifferTheCellContinuesWithEveryAcknowledgedWrite() throws Exception {
        try (LocalCell cell = new LocalCell(directory, 3, SOON)) {
            cell.start(1, 2, 3);
            cell.awaitReady(1);
            assertEquals(201, cell.send(1, "PUT", "/v1/files/ls/test/f", "kept").statusCode());
            cell.stop(1, 2, 3);
            for (int id = 1; id <= 3; id++) {
                try (DataDirectory stopped = DirectoryOpener.open(cell.data(id), "test", id)) {
                    stopped.differs(new DivergenceMarker(1_000, "behind slot 900 ..."));
                }
            }
            cell.start(1, 2, 3);
            cell.awaitReady(1, 2, 3);
            for (int id = 1; id <= 3; id++) {
                assertEquals(
                        "kept", cell.send(id, "GET", "/v1/files/ls/test/f", "").body());
                expectOwnData(cell, id);
            }
        }
    }

    @Test
    void doesNotUseCheckpointsOfTheWrongStateAgain() throws Exception {
        try (LocalCell cell = new LocalCell(directory, 1, SOON)) {
            cell.start(1);
            cell.awaitReady(1);
            assertEquals(201, cell.send(1, "PUT", "/v1/files/ls/test/f", "kept").statusCode());
            long foundSlot = cell.replica(1).status().appliedSlot();
            assertEquals(
                    201, cell.send(1, "PUT", "/v1/files/ls/test/g", "later").statusCode());
            long laterSlot = foundSlot + 1;
            Waiting.until("it is applied", () -> cell.replica(1).status().appliedSlot() >= laterSlot);
            cell.stop(1);
            spoil(cell, List.of(1), 1, laterSlot, foundSlot);
            for (int start = 1; start <= 2; start++) {
                cell.start(1);
                cell.awaitReady(1);
                for (String name : List.of("f", "g")) {
                    assertEquals(
                            200,
                            cell.send(1, "GET", "/v1/files/ls/test/" + name, "").statusCode());
                }
                Waiting.until(
                        "it is right again", () -> !Files.exists(cell.data(1).resolve("differs")));
                cell.stop(1);
            }
        }
    }

    /** A mistake in all configuration files is corrected by a rolling restart. */
    @Test
    void ifAllDifferNoReplicaCopiesAWrongState() throws Exception {
        String mistake = COMPARING + SOON + "files: {maxContentBytes: 262144}\n";
        try (LocalCell cell = new LocalCell(directory, 3, mistake)) {
            logWithALargeFile(cell);
            cell.start(1, 2, 3);
            cell.awaitReady(1, 2, 3);
            int leader = cell.replica(1).status().leader();
            assertEquals(
                    201,
                    cell.send(leader, "PUT", "/v1/files/ls/test/meanwhile", "x").statusCode());
            for (int id = 1; id <= 3; id++) {
                assertEquals(404, large(cell, id), "the mistake has done its harm");
                assertEquals(
                        200, cell.send(id, "GET", "/v1/cell/checkpoint", "").statusCode());
            }
            cell.configure(COMPARING + SOON + "files: {maxContentBytes: 1048576}\n");
            for (int round = 1; round <= 2; round++) {
                for (int id = 1; id <= 3; id++) {
                    cell.stop(id);
                    cell.start(id);
                    cell.awaitReady(id);
                    assertEquals(200, large(cell, id), "replica " + id + " in round " + round);
                }
            }
            for (int id = 1; id <= 3; id++) {
                assertEquals(
                        "x",
                        cell.send(id, "GET", "/v1/files/ls/test/meanwhile", "").body());
                assertFalse(Files.exists(cell.data(id).resolve("differs")));
                expectOwnData(cell, id);
            }
        }
    }

    /** The limit applies to new files only. */
    @Test
    void aLowerSizeLimitKeepsTheFilesOfTheOnlyReplica() throws Exception {
        try (LocalCell cell = new LocalCell(directory, 1, COMPARING + "files: {maxContentBytes: 1048576}\n")) {
            cell.start(1);
            cell.awaitReady(1);
            assertEquals(
                    201,
                    cell.send(1, "PUT", "/v1/files/ls/test/large", "x".repeat(300_000))
                            .statusCode());
            for (int i = 0; cell.replica(1).status().appliedSlot() < 2 * DifferingLog.EVERY_SLOTS; i++) {
                cell.send(1, "PUT", "/v1/files/ls/test/small" + i, "x");
            }
            cell.configure(COMPARING + "files: {maxContentBytes: 262144}\n");
            for (int start = 1; start <= 2; start++) {
                cell.stop(1);
                cell.start(1);
                cell.awaitReady(1);
                assertEquals(200, large(cell, 1));
                assertEquals("", cell.replica(1).status().notReadyReason());
                assertFalse(Files.exists(cell.data(1).resolve("differs")));
                expectOwnData(cell, 1);
            }
        }
    }

    private static int large(LocalCell cell, int id) throws Exception {
        return cell.send(id, "GET", "/v1/files/ls/test/large?consistency=stale", "")
                .statusCode();
    }

    /**
     * Three replicas have a file that version 1 wrote, whose size counts when it is applied, and a comparison with the
     * state that has it. Each has found that its own state lacks it.
     */
    private static void logWithALargeFile(LocalCell cell) throws IOException {
        Request.Write write = new Request.Transaction(
                List.of(),
                List.of(new Request.WriteFile(
                        new Name("/ls/test/large"), new Content(new byte[300_000]), Condition.NONE, false, false)),
                List.of());
        byte[] large = CommandCodec.encode(new Command.Client(0, new RequestId(1, 1, 1, 1), ClientCall.of(write)));
        StateMachine right = new StateMachine("test", 1 << 20);
        right.apply(CommandCodec.decode(large));
        long last = DifferingLog.EVERY_SLOTS + 1;
        byte[] compare = CommandCodec.encode(
                new Command.CompareDigest(Version.CURRENT, DifferingLog.EVERY_SLOTS, right.comparableDigest()));
        List<LogRecord> records = new ArrayList<>();
        for (long slot = 1; slot <= last; slot++) {
            Value value = slot == 11
                    ? Value.batch(List.of(large))
                    : slot == last ? Value.batch(List.of(compare)) : Value.NO_OP;
            records.add(new LogRecord.Accepted(new LogEntry(slot, new ProposalNumber(1, 1), value)));
        }
        records.add(new LogRecord.Chosen(last));
        for (int id = 1; id <= 3; id++) {
            DirectoryOpener.open(cell.data(id), "test", id).close();
        }
        Configuration members = members(cell, List.of(1, 2, 3));
        for (int id = 1; id <= 3; id++) {
            try (DataDirectory stopped = DirectoryOpener.open(cell.data(id), "test", id)) {
                stopped.openCheckpoints(1 << 18)
                        .take(new Checkpoint(10, members, new StateMachine("test", 1 << 18).snapshot()));
                try (SegmentedJournal journal = stopped.openJournal(JournalSettings.DEFAULT, 10)) {
                    journal.replay(record -> {});
                    journal.append(List.of(new LogRecord.Bootstrapped(members)));
                    journal.append(records);
                }
                stopped.differs(new DivergenceMarker(last, "behind slot " + DifferingLog.EVERY_SLOTS + " ..."));
            }
        }
    }

    private static void expectOwnData(LocalCell cell, int id) throws IOException {
        try (java.util.stream.Stream<Path> files = Files.list(cell.data(id))) {
            assertEquals(
                    List.of(),
                    files.map(each -> String.valueOf(each.getFileName()))
                            .filter(name -> name.startsWith("set-aside") || name.equals("distrusted"))
                            .toList());
        }
    }

    private static Member other(int id) {
        return new Member(id, id, true, "127.0.0.1", 1, 1);
    }

    /** A journal with a comparison that no state matches. */
    private static void differingLog(Path data, List<Member> others) {
        try (DataDirectory stopped = DirectoryOpener.open(data, "test", 1);
                SegmentedJournal journal = stopped.openJournal(JournalSettings.DEFAULT, 0)) {
            journal.replay(record -> {});
            List<LogRecord> records = DifferingLog.records(stopped.dataIncarnation());
            if (!others.isEmpty()) {
                Configuration cell = ((LogRecord.Bootstrapped) records.get(0)).configuration();
                for (Member each : others) {
                    cell = cell.with(each);
                }
                journal.append(List.of(new LogRecord.Bootstrapped(cell)));
                records = records.subList(1, records.size());
            }
            journal.append(records);
        }
    }

    /** Gives a replica an empty state as a checkpoint of {@code slot}, and returns the incarnation of its data. */
    private static long spoil(LocalCell cell, List<Integer> members, int id, long slot, long foundSlot)
            throws IOException {
        try (DataDirectory stopped = DirectoryOpener.open(cell.data(id), "test", id)) {
            stopped.openCheckpoints(1 << 18)
                    .take(new Checkpoint(slot, members(cell, members), new StateMachine("test", 1 << 18).snapshot()));
            stopped.differs(new DivergenceMarker(foundSlot, "behind slot " + foundSlot + " ..."));
            return stopped.dataIncarnation();
        }
    }

    private static Configuration members(LocalCell cell, List<Integer> ids) throws IOException {
        List<Member> members = new ArrayList<>();
        for (int id : ids) {
            CellConfig.Member listed = cell.config().member(id).orElseThrow();
            members.add(
                    new Member(id, dataIncarnation(cell.data(id)), true, listed.host(), listed.bus(), listed.http()));
        }
        return new Configuration(members);
    }

    private static long dataIncarnation(Path data) throws IOException {
        String key = "data-incarnation ";
        return Files.readAllLines(data.resolve("identity")).stream()
                .filter(line -> line.startsWith(key))
                .mapToLong(line -> HexFormat.fromHexDigitsToLong(line.substring(key.length())))
                .findFirst()
                .orElseThrow();
    }
}
