package io.lockservice.cell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.HandleId;
import io.lockservice.api.HandleMode;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.Request;
import io.lockservice.api.event.Event;
import io.lockservice.api.history.HistoryRule;
import io.lockservice.cell.command.ClusterVersion;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.command.CommandCodec;
import io.lockservice.cell.event.EventLog;
import io.lockservice.cell.event.Inboxes;
import io.lockservice.cell.event.PendingDeliveries;
import io.lockservice.cell.history.ClockDoubts;
import io.lockservice.cell.history.DeletionChunks;
import io.lockservice.cell.history.HistoryRules;
import io.lockservice.cell.history.Horizons;
import io.lockservice.cell.history.PastVersions;
import io.lockservice.cell.repeat.KeyOutcomes;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.cell.repeat.RequestOutcomes;
import io.lockservice.cell.repeat.Waits;
import io.lockservice.cell.state.PendingTrees;
import io.lockservice.cell.table.AclRules;
import io.lockservice.cell.table.EndedHolds;
import io.lockservice.cell.table.EndedSessions;
import io.lockservice.cell.table.HeapLimit;
import io.lockservice.cell.table.LivingSessions;
import io.lockservice.cell.table.Namespace;
import io.lockservice.cell.table.OpenHandles;
import io.lockservice.cell.table.Table;
import io.lockservice.wire.Feature;
import io.lockservice.wire.Version;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Fills a state with each kind of thing that clients can make it keep, and compares its count with the heap that it uses. */
@Tag("long")
final class MeasuredHeapTest {
    /** Each character takes two bytes of heap. */
    private static final String WIDE = "\u0416";

    private static final long FILLED_BYTES = 2 << 20;

    /** The output of {@link #main}. */
    private static String measurements = "";

    /** What a careless client does again and again, and the table that grows by it. */
    enum Kind {
        SMALL_FILES(Namespace.class, (cell, n) -> cell.write("file-" + n, 20)),
        LARGE_FILES(Namespace.class, (cell, n) -> cell.write("file-" + n, 20_000)),
        LONG_NAMES(Namespace.class, (cell, n) -> cell.write(longName(n), 0)),
        ACL_NAMES(Namespace.class, (cell, n) -> {
            cell.write("file-" + n, 0);
            String acl = WIDE + "a".repeat(240) + n;
            cell.call(ClientCall.of(new Request.SetAcl(TestCell.name("file-" + n), acl, acl, acl, null)));
        }),
        ACL_RULES(AclRules.class, (cell, n) -> {
            String acl = WIDE + "a".repeat(240) + n;
            cell.call(ClientCall.of(new Request.CloseCell()));
            cell.call(ClientCall.of(new Request.SetAclRule(new NamedAcls(TestCell.name(acl + "*"), acl, acl, acl))));
        }),
        VERSIONS(PastVersions.class, (cell, n) -> {
            cell.beginHistory();
            cell.write("config/file-" + n / 20, n % 20);
        }),
        DELETED_FILES(PastVersions.class, (cell, n) -> {
            cell.beginHistory();
            cell.write("config/" + longName(n), 100);
            cell.call(ClientCall.of(
                    new Request.DeleteNode(TestCell.name("config/" + longName(n)), false, Condition.NONE)));
        }),
        DELETION_CHUNKS(DeletionChunks.class, (cell, n) -> {
            cell.beginHistory();
            cell.apply(new Command.Continue(1, 0));
            cell.call(ClientCall.of(new Request.SetHistoryRule(new HistoryRule(TestCell.name("config"), 1, 0))));
            String top = "config/" + longName(n);
            for (int i = 0; i < 50; i++) {
                cell.write(top + "/" + i, 0);
            }
            cell.call(ClientCall.of(new Request.DeleteNode(TestCell.name(top), true, Condition.NONE)));
            for (Command next = cell.machine.pendingWork().next(0);
                    next != null;
                    next = cell.machine.pendingWork().next(0)) {
                cell.apply(next);
            }
        }),
        HISTORY_RULES(HistoryRules.class, (cell, n) -> {
            cell.write(longName(n), 0);
            cell.call(ClientCall.of(new Request.SetHistoryRule(new HistoryRule(TestCell.name(longName(n)), 0, 0))));
        }),
        HORIZONS(Horizons.class, (cell, n) -> {
            cell.write(longName(n), 0);
            cell.call(ClientCall.of(new Request.SetHistoryRule(new HistoryRule(TestCell.name(longName(n)), 1, 0))));
        }),
        HOLDS_WITH_NOTES(
                Namespace.class, (cell, n) -> cell.acquire(cell.session(0), longName(n), LockMode.EXCLUSIVE, 0)),
        WAITERS(
                Namespace.class,
                (cell, n) -> cell.acquire(cell.session(n % 3), "lock-" + n / 3, LockMode.EXCLUSIVE, 1_000)),
        LOCK_DELAYS(Namespace.class, (cell, n) -> {
            cell.acquire(cell.session(n), "lock-" + n / 50, LockMode.SHARED, 0);
            cell.acquire(cell.session(n), "other-" + n, LockMode.SHARED, 0);
            cell.apply(new Command.ExpireSessions(0, List.of(cell.session(n))));
        }),
        ENDED_HOLDS(EndedHolds.class, (cell, n) -> {
            cell.acquire(cell.session(0), "l", LockMode.EXCLUSIVE, 0);
            cell.call(ClientCall.of(new Request.Release(TestCell.name("l")), cell.session(0)));
        }),
        SESSIONS(LivingSessions.class, Filled::session),
        METADATA(LivingSessions.class, (cell, n) -> cell.open(n, WIDE.repeat(256))),
        SHORT_METADATA(LivingSessions.class, (cell, n) -> cell.open(n, "v")),
        HANDLES(OpenHandles.class, (cell, n) -> {
            cell.write(longName(0), 0);
            cell.watch(cell.session(n / 100), n, longName(0), List.of());
        }),
        WATCHING_HANDLES(OpenHandles.class, (cell, n) -> {
            cell.write("file-" + n, 0);
            cell.watch(cell.session(0), n, "file-" + n, List.of(Event.Type.values()));
        }),
        CROWDED_LOCK(Namespace.class, (cell, n) -> cell.acquire(cell.session(n), "lock", LockMode.SHARED, 0)),
        UNDELIVERED(PendingDeliveries.class, (cell, n) -> {
            if (n < 20) {
                cell.watch(cell.session(n), n, "", List.of(Event.Type.SESSION_EXPIRED));
                cell.apply(new Command.Continue(1, 0));
            } else {
                cell.apply(new Command.ExpireSessions(0, List.of(cell.session(n))));
            }
        }),
        EVENTS(EventLog.class, (cell, n) -> cell.write("file", 0)),
        LONG_EVENTS(EventLog.class, (cell, n) -> cell.write(longName(0), 0)),
        SHARED_NOTICES(Inboxes.class, (cell, n) -> {
            if (n < 200) {
                cell.watch(cell.session(n), n, "", List.of(Event.Type.CONTENT_CHANGED));
            } else {
                cell.write("file", 0);
            }
        }),
        SINGLE_NOTICES(
                Inboxes.class,
                (cell, n) -> cell.apply(new Command.Invalidate(List.of(
                        new Command.Invalidate.Entries(TestCell.name(longName(n)), List.of(cell.session(n / 500))))))),
        KEYS(
                KeyOutcomes.class,
                (cell, n) -> cell.call(
                        keyed(new Request.DeleteNode(TestCell.name("none"), false, Condition.NONE), null, n))),
        KEYS_OF_TRANSACTIONS(KeyOutcomes.class, (cell, n) -> {
            cell.write("file", 20_000);
            cell.call(keyed(
                    new Request.Transaction(
                            List.of(), List.of(new Request.GetStat(TestCell.name("file"), true)), List.of()),
                    null,
                    n));
        }),
        ORIGINS(RequestOutcomes.class, (cell, n) -> {
            cell.isAnswering = false;
            cell.call(ClientCall.of(
                    new Request.DeleteNode(TestCell.name("none-" + "x".repeat(100)), false, Condition.NONE)));
        }),
        ENDED_WAITS(Waits.class, (cell, n) -> {
            cell.acquire(cell.session(n % 10), "lock", LockMode.SHARED, 0);
            cell.call(keyed(TestCell.acquire("lock", LockMode.EXCLUSIVE, 1_000), cell.session(10), n));
            cell.call(ClientCall.of(new Request.Release(TestCell.name("lock")), cell.session(10)));
        });

        @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
        private final ObjIntConsumer<Filled> step;

        private final Class<? extends Table> table;

        Kind(Class<? extends Table> table, ObjIntConsumer<Filled> step) {
            this.table = table;
            this.step = step;
        }
    }

    /** A state whose commands come from the log, so that they share no strings with each other. */
    private static final class Filled {
        private StateMachine machine = new StateMachine(TestCell.CELL, 1);
        private long calls;
        private boolean isAnswering = true;

        void apply(Command command) {
            machine.apply(CommandCodec.decode(CommandCodec.encode(command)));
        }

        void call(ClientCall call) {
            calls++;
            apply(new Command.Client(
                    Feature.OWNERS.rules(), 0, new RequestId(1, 1, calls, isAnswering ? calls : 0), call));
        }

        void beginHistory() {
            apply(new Command.RaiseLevel(ClusterVersion.of(Version.CURRENT)));
            apply(new Command.SetTime(1));
        }

        String session(int n) {
            String id = "session-of-the-usual-length-" + n;
            if (!machine.isAlive(id)) {
                call(ClientCall.of(new Request.OpenSession(id, "client-" + n, 10_000, Map.of())));
            }
            return id;
        }

        void open(int n, String value) {
            Map<String, String> metadata = new LinkedHashMap<>();
            for (int key = 0; key < Request.OpenSession.MAX_METADATA; key++) {
                metadata.put("key-" + key, value);
            }
            call(ClientCall.of(new Request.OpenSession("session-" + n, "", 10_000, metadata)));
        }

        void write(String path, int bytes) {
            call(ClientCall.of(new Request.WriteFile(
                    TestCell.name(path), new Content(new byte[bytes]), Condition.NONE, true, false)));
        }

        void acquire(String session, String path, LockMode mode, long waitMs) {
            call(ClientCall.of(
                            new Request.Acquire(
                                    TestCell.name(path),
                                    mode,
                                    waitMs,
                                    false,
                                    LockCreation.EPHEMERAL,
                                    WIDE.repeat(256),
                                    1_000,
                                    null),
                            session)
                    .by("actor-" + session));
        }

        void watch(String session, int n, String path, List<Event.Type> events) {
            HandleId id = new HandleId(session, "check-digits-" + n);
            call(ClientCall.of(
                    new Request.OpenHandle(id, TestCell.name(path), List.of(HandleMode.READ), events, null, 0),
                    session));
        }

        void restart() {
            List<Map.Entry<byte[], byte[]>> records = new ArrayList<>();
            machine.snapshot().forEach((key, value) -> records.add(Map.entry(key, value)));
            machine = StateMachine.restore(TestCell.CELL, 1, records.iterator());
        }
    }

    private static String longName(int n) {
        return ("d".repeat(240) + "/").repeat(3) + WIDE + "f".repeat(200) + n;
    }

    private static ClientCall keyed(Request request, @Nullable String session, int n) {
        return new ClientCall(
                request, ClientCall.ANONYMOUS, session, new ClientCall.Idempotency("k".repeat(32) + n, 1), null);
    }

    private static long usedHeap() {
        System.gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }

    /**
     * Measures all kinds in a JVM of their own. Collectors usually leave some dead objects in place, and other tests would free memory
     * during a measurement.
     */
    @BeforeAll
    static void measureInAnotherProcess(@TempDir Path directory) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        ProcessBuilder java = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:MarkSweepDeadRatio=0",
                "-cp",
                System.getProperty("java.class.path"),
                MeasuredHeapTest.class.getName());
        // These variables may name another collector.
        java.environment().keySet().removeAll(Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        Process process =
                java.redirectErrorStream(true).redirectOutput(output.toFile()).start();
        try {
            int status = process.waitFor();
            measurements = Files.readString(output);
            assertEquals(0, status, measurements);
        } finally {
            process.destroyForcibly();
        }
    }

    /** Prints a line for each kind, with the counted and the measured bytes. */
    public static void main(String[] arguments) {
        for (Kind kind : Kind.values()) {
            System.out.println(measure(kind));
        }
    }

    private static String measure(Kind kind) {
        Filled cell = new Filled();
        for (int n = 0; cell.machine.heapBytes() < FILLED_BYTES; n++) {
            kind.step.accept(cell, n);
        }
        long counted = cell.machine.heapBytes();
        long ofTable = cell.machine.tables().stream()
                .filter(kind.table::isInstance)
                .mapToLong(Table::heapBytes)
                .sum();
        assertTrue(ofTable > counted / 8, "the table of " + kind + " has " + ofTable + " bytes");

        long running = usedHeap();
        cell.restart();
        assertEquals(counted, cell.machine.heapBytes(), kind.name());
        long restarted = usedHeap();
        cell.machine = new StateMachine(TestCell.CELL, 1);
        long after = usedHeap();
        long measured = Math.max(running, restarted) - after;
        return kind + " " + counted + " " + measured;
    }

    /** The count may be well above the state alone, because it includes what the leader keeps for sessions and locks. */
    @ParameterizedTest
    @EnumSource
    void theCountIsNotBelowTheMeasuredHeapNorFarAbove(Kind kind) {
        Matcher line = Pattern.compile("(?m)^" + kind + " (\\d+) (\\d+)$").matcher(measurements);
        assertTrue(line.find(), measurements);
        long counted = Long.parseLong(line.group(1));
        long measured = Long.parseLong(line.group(2));
        assertTrue(
                counted > measured * 0.85 && counted < measured * 3, "counted " + counted + ", measured " + measured);
    }

    @Test
    void eachTableIsFilledBySomeKind() {
        Set<Class<?>> unfilled = new HashSet<>();
        new Filled().machine.tables().forEach(table -> unfilled.add(table.getClass()));
        Arrays.stream(Kind.values()).forEach(kind -> unfilled.remove(kind.table));
        // An unfinished tree or session is less than the hundreds of nodes or handles that it is about.
        // The periods of wrong clocks are at most 32.
        assertEquals(
                Set.of(HeapLimit.class, PendingTrees.class, EndedSessions.class, ClockDoubts.class),
                unfilled,
                "add a kind for each table that can grow");
    }
}
