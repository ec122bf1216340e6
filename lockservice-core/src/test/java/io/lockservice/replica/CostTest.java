package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.lockservice.api.ClientCall;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.scripted.ScriptedCell;
import io.lockservice.replica.scripted.ScriptedReplica;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What an operation costs a cell of three replicas: messages, journal records to sync, and memory. These counts do not depend on
 * the machine. The limits leave some room above today's counts, so a failure means that every operation has become more expensive.
 */
@Tag("long")
class CostTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int OPERATIONS = 2_000;
    private static final byte[] CONTENT = new byte[256];
    private static final Name LOCK = new Name("/ls/" + ScriptedCell.NAME + "/lock");

    private final ScriptedCell cell = new ScriptedCell(3);
    private final AtomicLong messages = new AtomicLong();
    private final AtomicLong records = new AtomicLong();

    @BeforeEach
    void start() {
        cell.startAll();
        cell.leader().write("warm", CONTENT);
        cell.run(1_000);
        cell.deliverOnly(sent -> messages.incrementAndGet() > 0);
        for (ScriptedReplica replica : cell.replicas()) {
            replica.stopAfter(effect -> {
                records.addAndGet(effect instanceof Effect.Persist ? 1 : 0);
                return false;
            });
        }
    }

    @Test
    void writesOneAfterTheOther() {
        ScriptedReplica leader = cell.leader();
        Cost cost = measure(() -> {
            for (int i = 0; i < OPERATIONS; i++) {
                leader.write("file", CONTENT);
            }
        });
        cost.atMost(7, 3.5, 33_000);
    }

    /** A write arrives in each millisecond, and a slot takes several. */
    @Test
    void writesThatOverlap() {
        ScriptedReplica leader = cell.leader();
        Cost cost = measure(() -> {
            for (int i = 0; i < OPERATIONS; i++) {
                leader.ask(ClientCall.of(ScriptedReplica.writing("file", CONTENT)), 5_000, Input.Called.LINEARIZABLE);
                cell.run(1);
            }
        });
        cost.atMost(1, 0.75, 17_600);
    }

    @Test
    void writesAtTheSameTime() {
        ScriptedReplica leader = cell.leader();
        Cost cost = measure(() -> {
            long last = 0;
            for (int i = 0; i < OPERATIONS; i++) {
                last = leader.ask(
                        ClientCall.of(ScriptedReplica.writing("file", CONTENT)), 5_000, Input.Called.LINEARIZABLE);
                if (i % 64 == 63) {
                    cell.run(1);
                }
            }
            long end = last;
            cell.runUntil(() -> leader.answer(end) instanceof Reply.Written);
        });
        cost.atMost(0.1, 0.1, 14_200);
    }

    /** Asking for the lock needs no messages of its own, because the session has to wait for others anyway. */
    @Test
    void handOversOfALock() {
        ScriptedReplica leader = cell.leader();
        List<String> sessions = List.of("a", "b", "c", "d", "e", "f", "g", "h");
        sessions.forEach(session -> leader.call(new Request.OpenSession(session, "", 3_600_000, Map.of())));
        Deque<Long> asked = new ArrayDeque<>();
        sessions.forEach(session -> asked.add(acquire(leader, session)));
        Cost cost = measure(() -> {
            for (int i = 0; i < OPERATIONS; i++) {
                String holder = sessions.get(i % sessions.size());
                long grant = asked.remove();
                cell.runUntil(() -> leader.answer(grant) instanceof Reply.Granted);
                cell.run(1);
                leader.call(ClientCall.of(new Request.Release(LOCK), holder), Input.Called.LINEARIZABLE);
                asked.add(acquire(leader, holder));
            }
        });
        cost.atMost(7, 3.5, 53_000);
    }

    private static long acquire(ScriptedReplica leader, String session) {
        Request acquire = new Request.Acquire(LOCK, LockMode.EXCLUSIVE, 600_000, false, LockCreation.PERMANENT, "");
        return leader.ask(ClientCall.of(acquire, session), 600_000, Input.Called.LINEARIZABLE);
    }

    @Test
    void linearizableReads() {
        ScriptedReplica leader = cell.leader();
        Cost cost = measure(() -> {
            for (int i = 0; i < OPERATIONS; i++) {
                leader.read("warm");
            }
        });
        cost.atMost(0.1, 0.1, 3_700);
    }

    @Test
    void aReadDoesNotWaitForWritesThatCameBeforeIt() {
        ScriptedReplica leader = cell.leader();
        leader.write("file", "old");
        cell.deliverOnly(sent -> false);
        long write = 0;
        for (int i = 0; i < OPERATIONS; i++) {
            write = leader.ask(
                    ClientCall.of(ScriptedReplica.writing("file", CONTENT)), 5_000, Input.Called.LINEARIZABLE);
        }
        long askedMs = cell.nowMs();
        assertEquals("old", leader.read("file"));
        assertTrue(cell.nowMs() - askedMs <= 1, "the read takes one step");
        assertNull(leader.answer(write));
    }

    private Cost measure(Runnable operations) {
        // The first run loads classes and links lambdas. That takes memory, unless another test has done it before.
        operations.run();
        messages.set(0);
        records.set(0);
        long before = THREADS.getCurrentThreadAllocatedBytes();
        operations.run();
        long bytes = THREADS.getCurrentThreadAllocatedBytes() - before;
        return new Cost(
                (double) messages.get() / OPERATIONS, (double) records.get() / OPERATIONS, (double) bytes / OPERATIONS);
    }

    /** The cost of one operation, for all replicas together. */
    private record Cost(double messages, double records, double bytes) {
        void atMost(double mostMessages, double mostRecords, double mostBytes) {
            assertTrue(
                    messages <= mostMessages && records <= mostRecords && bytes <= mostBytes,
                    () -> String.format(
                            Locale.ROOT,
                            "an operation needs %.2f messages, %.2f journal records and %.0f bytes of memory",
                            messages,
                            records,
                            bytes));
        }
    }
}
