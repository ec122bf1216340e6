package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.log.LogRecord;
import io.lockservice.replica.scripted.ScriptedCell;
import io.lockservice.replica.scripted.ScriptedReplica;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How many syncs an operation waits for, if the disks are slow. */
class SlowSyncsTest {
    private static final long SYNC_MS = 50;

    /** One sync, two messages, and the step that takes the request. */
    private static final long ONE_SYNC_MS = SYNC_MS + 3;

    private static final Name LOCK = new Name("/ls/" + ScriptedCell.NAME + "/lock");
    private static final List<String> SESSIONS = List.of("a", "b", "c", "d");

    private final ScriptedCell cell = new ScriptedCell(3);

    @BeforeEach
    void start() {
        cell.startAll();
        ScriptedReplica leader = cell.leader();
        SESSIONS.forEach(session -> leader.call(new Request.OpenSession(session, "", 3_600_000, Map.of())));
        cell.run(2_000);
        cell.replicas().forEach(replica -> replica.disk().slow(SYNC_MS));
    }

    @ParameterizedTest(name = "with pauses of {0} ms")
    @ValueSource(longs = {0, 7, 100, 200})
    void eachWriteOfALoneClientWaitsForOneSync(long pauseMs) {
        ScriptedReplica leader = cell.leader();
        for (int i = 0; i < 50; i++) {
            long sentMs = cell.nowMs();
            leader.write("file", "content");
            assertOneSyncSince(sentMs, "write " + i);
            cell.run(pauseMs);
        }
    }

    /** The former holder asks again at once, so its request arrives before the next release. */
    @ParameterizedTest(name = "if each holds it for {0} ms")
    @ValueSource(longs = {1, 8})
    void eachHandOffOfALockWaitsForOneSync(long holdMs) {
        ScriptedReplica leader = cell.leader();
        Deque<Long> asked = new ArrayDeque<>();
        SESSIONS.forEach(session -> asked.add(acquire(session)));
        long first = asked.remove();
        cell.runUntil(() -> leader.answer(first) instanceof Reply.Granted);
        cell.run(SYNC_MS);
        for (int i = 0; i < 50; i++) {
            String holder = SESSIONS.get(i % SESSIONS.size());
            cell.run(holdMs);
            long releasedMs = cell.nowMs();
            leader.ask(ClientCall.of(new Request.Release(LOCK), holder), 5_000, Input.Called.LINEARIZABLE);
            long next = asked.remove();
            cell.runUntil(() -> leader.answer(next) instanceof Reply.Granted);
            assertOneSyncSince(releasedMs, "hand-off " + i);
            asked.add(acquire(holder));
        }
    }

    /** Otherwise a restart or an offline backup would not know that the write was chosen. */
    @ParameterizedTest(name = "after {0} writes")
    @ValueSource(ints = {1, 5, 9, 12, 20})
    void allJournalsSayWithinASecondThatTheLastWriteIsChosen(int writes) {
        ScriptedReplica leader = cell.leader();
        for (int i = 0; i < writes; i++) {
            leader.write("file", "content");
        }
        LogRecord chosen = new LogRecord.Chosen(leader.running().status().appliedSlot());
        cell.run(1_000);
        cell.replicas().forEach(replica -> assertTrue(replica.disk().journal().contains(chosen)));
    }

    @Test
    void aWaiterBehindOthersGetsASlotOfItsOwnIfNothingElseHappens() {
        acquire("a");
        acquire("b");
        cell.run(2_000);
        long slot = cell.leader().running().status().appliedSlot();
        acquire("c");
        cell.run(20 + ONE_SYNC_MS);
        assertEquals(slot + 1, cell.leader().running().status().appliedSlot());
    }

    /** A promise then takes longer than a lease. */
    @ParameterizedTest(name = "with syncs of {0} ms on {1} of the other two")
    @CsvSource({"500, 2", "1000, 2", "1500, 1", "1500, 2", "2900, 1", "2900, 2", "5000, 1", "5000, 2", "18000, 2"})
    void aLostLeaderGetsASuccessorIfSyncsTakeSeconds(long syncMs, int slowDisks) {
        ScriptedReplica former = cell.leader();
        cell.replicas().stream()
                .filter(replica -> replica != former)
                .limit(slowDisks)
                .forEach(replica -> replica.disk().slow(syncMs));
        former.kill();
        long killedMs = cell.nowMs();
        ScriptedReplica successor = cell.leader();
        long tookMs = cell.nowMs() - killedMs;
        assertTrue(tookMs <= electionMs(syncMs), "the election took " + tookMs + " ms");
        ClientCall write = ClientCall.of(ScriptedReplica.writing("file", new byte[1]));
        long callId = successor.ask(write, 3 * syncMs, Input.Called.LINEARIZABLE);
        cell.runUntil(() -> successor.answer(callId) != null);
        assertInstanceOf(Reply.Written.class, successor.answer(callId));
    }

    /** Events that leave more than two candidates. */
    enum Event {
        LEADER_IS_PARTITIONED,
        LEADER_HANDS_OVER,
        ALL_RESTART
    }

    @ParameterizedTest(name = "{0} with syncs of {1} ms")
    @CsvSource({
        "LEADER_IS_PARTITIONED, 700", "LEADER_IS_PARTITIONED, 1200", "LEADER_IS_PARTITIONED, 4000",
        "LEADER_HANDS_OVER, 700", "LEADER_HANDS_OVER, 1200", "LEADER_HANDS_OVER, 4000",
        "ALL_RESTART, 700", "ALL_RESTART, 1200", "ALL_RESTART, 4000"
    })
    void threeCandidatesDoNotOutbidEachOther(Event event, long syncMs) {
        ScriptedReplica former = cell.leader();
        cell.replicas().forEach(replica -> replica.disk().slow(syncMs));
        long startMs = cell.nowMs();
        switch (event) {
            case LEADER_IS_PARTITIONED -> {
                cell.separate(former.id());
                cell.run(2_000);
                cell.deliverAll();
            }
            case LEADER_HANDS_OVER -> {
                former.give(new Input.Resign());
                cell.run(1);
            }
            case ALL_RESTART -> {
                cell.replicas().forEach(ScriptedReplica::kill);
                cell.startAll();
            }
        }
        cell.leader();
        long tookMs = cell.nowMs() - startMs;
        assertTrue(tookMs <= electionMs(syncMs), "the election took " + tookMs + " ms");
    }

    /** The two replicas with fast disks need a promise from one with a slow disk. */
    @ParameterizedTest(name = "with syncs of {0} ms")
    @ValueSource(longs = {600, 900, 1_500, 1_700, 2_300, 5_000})
    void fastCandidatesDoNotOutbidEachOtherWhileSlowAcceptorsSync(long syncMs) {
        ScriptedCell five = new ScriptedCell(5);
        five.startAll();
        ScriptedReplica former = five.leader();
        five.run(2_000);
        five.replicas().stream()
                .filter(replica -> replica != former)
                .limit(2)
                .forEach(replica -> replica.disk().slow(syncMs));
        former.kill();
        long killedMs = five.nowMs();
        five.leader();
        long tookMs = five.nowMs() - killedMs;
        assertTrue(tookMs <= electionMs(syncMs), "the election took " + tookMs + " ms");
    }

    /** The former leader's lease, a sync that is in progress, the promise, and {@code StartEpoch}. */
    private static long electionMs(long syncMs) {
        return 1_500 + 3 * syncMs;
    }

    private void assertOneSyncSince(long sinceMs, String what) {
        long tookMs = cell.nowMs() - sinceMs;
        assertTrue(tookMs >= SYNC_MS && tookMs <= ONE_SYNC_MS, what + " took " + tookMs + " ms");
    }

    private long acquire(String session) {
        Request acquire = new Request.Acquire(LOCK, LockMode.EXCLUSIVE, 600_000, false, LockCreation.PERMANENT, "");
        return cell.leader().ask(ClientCall.of(acquire, session), 600_000, Input.Called.LINEARIZABLE);
    }
}
