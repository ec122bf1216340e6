package io.lockservice.replica;

import static io.lockservice.settings.Setting.CLOCK_TICK_MS;
import static io.lockservice.settings.Setting.PAXOS_ELECTION_JITTER_MS;
import static io.lockservice.settings.Setting.PAXOS_HEARTBEAT_MS;
import static io.lockservice.settings.Setting.PAXOS_LEASE_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.paxos.PaxosMessage;
import io.lockservice.replica.scripted.ScriptedCell;
import io.lockservice.replica.scripted.ScriptedReplica;
import io.lockservice.settings.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica that nobody asks anything takes few steps, but is never late. */
class RestTest {
    private static final Name LOCK = new Name("/ls/" + ScriptedCell.NAME + "/lock");

    /** One interval between two checks, and a few messages of a millisecond each. */
    private static final long SOON_MS = 20;

    private final ScriptedCell cell = new ScriptedCell(3);

    @BeforeEach
    void start() {
        cell.replicas().forEach(each -> each.set(PAXOS_ELECTION_JITTER_MS, 20));
        cell.startAll();
        cell.leader().write("color", "blue");
        cell.run(5_000);
    }

    @Test
    void aCellAtRestTakesFewSteps() {
        ScriptedReplica leader = cell.leader();
        List<Long> before = cell.replicas().stream().map(ScriptedReplica::steps).toList();
        List<ScriptedCell.Sent> sent = new ArrayList<>();
        cell.deliverOnly(sent::add);
        cell.run(10_000);
        long heartbeats = 10_000 / Settings.DEFAULT.get(PAXOS_HEARTBEAT_MS);
        for (ScriptedReplica replica : cell.replicas()) {
            long steps = replica.steps() - before.get(replica.id() - 1);
            long most = (replica == leader ? 3 : 2) * heartbeats + 40;
            assertTrue(steps <= most, "replica " + replica.id() + " took " + steps + " steps in ten seconds");
        }
        long reports = 6 * 10;
        assertTrue(sent.size() <= 4 * heartbeats + reports + 80, sent.size() + " messages in ten seconds");
    }

    @ParameterizedTest
    @ValueSource(longs = {137, 555, 971})
    void aWaitForALockEndsInTime(long waitMs) {
        ScriptedReplica leader = cell.leader();
        for (String session : List.of("holder", "waiter")) {
            leader.call(new Request.OpenSession(session, "", 60_000, Map.of(), false));
        }
        leader.call(ClientCall.of(acquire(0), "holder"), Input.Called.LINEARIZABLE);
        assertAnsweredAfter(waitMs, leader, ClientCall.of(acquire(waitMs), "waiter"));
    }

    /** No further input wakes the leader, and the next check of its deadlines is far away. */
    @Test
    void aCommandThatGathersIsProposedInTime() {
        ScriptedCell slowlyTicking = new ScriptedCell(3);
        slowlyTicking.replicas().forEach(each -> each.set(CLOCK_TICK_MS, 100));
        slowlyTicking.startAll();
        ScriptedReplica leader = slowlyTicking.leader();
        ClientCall write = ClientCall.of(ScriptedReplica.writing("color", new byte[1]));
        slowlyTicking.run(1_000);
        leader.ask(write, 5_000, Input.Called.LINEARIZABLE);
        slowlyTicking.run(1);
        long second = leader.ask(write, 5_000, Input.Called.LINEARIZABLE);
        slowlyTicking.run(SOON_MS);
        assertTrue(leader.answer(second) instanceof Reply.Written);
    }

    private static Request acquire(long waitMs) {
        return new Request.Acquire(LOCK, LockMode.EXCLUSIVE, waitMs, false, LockCreation.PERMANENT, "");
    }

    @ParameterizedTest
    @ValueSource(longs = {137, 555, 971})
    void aKeepAliveIsAnsweredInTime(long waitMs) {
        ScriptedReplica leader = cell.leader();
        leader.call(new Request.OpenSession("client", "", 60_000, Map.of(), false));
        leader.call(new Request.KeepAlive("client", 0, Request.KeepAlive.NO_ACK));
        cell.run(50);
        assertAnsweredAfter(
                waitMs, leader, ClientCall.of(new Request.KeepAlive("client", waitMs, Request.KeepAlive.NO_ACK)));
    }

    private void assertAnsweredAfter(long waitMs, ScriptedReplica leader, ClientCall call) {
        long askedMs = cell.nowMs();
        long asked = leader.ask(call, 5_000, Input.Called.LINEARIZABLE);
        cell.runUntil(() -> leader.answer(asked) != null);
        long tookMs = cell.nowMs() - askedMs;
        assertTrue(tookMs >= waitMs && tookMs <= waitMs + SOON_MS, "answered after " + tookMs + " ms");
    }

    @Test
    void followersNoticeInTimeThatTheLeaderIsGone() {
        List<Long> probedMs = new ArrayList<>();
        cell.deliverOnly(sent -> {
            if (sent.message() instanceof Message.Consensus consensus
                    && consensus.message() instanceof PaxosMessage.Probe) {
                probedMs.add(cell.nowMs());
            }
            return true;
        });
        assertEquals(List.of(), probedMs);
        long killedMs = cell.nowMs();
        cell.leader().kill();
        cell.runUntil(() -> !probedMs.isEmpty());
        long tookMs = probedMs.get(0) - killedMs;
        assertTrue(tookMs <= Settings.DEFAULT.get(PAXOS_LEASE_MS) + SOON_MS, "noticed after " + tookMs + " ms");
        assertTrue(cell.leader().isRunning());
    }
}
