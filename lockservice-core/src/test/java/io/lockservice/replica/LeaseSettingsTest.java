package io.lockservice.replica;

import static io.lockservice.settings.Setting.PAXOS_HEARTBEAT_MS;
import static io.lockservice.settings.Setting.PAXOS_LEASE_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.scripted.ScriptedCell;
import io.lockservice.replica.scripted.ScriptedReplica;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code paxos.leaseMs} is changed by restarting one replica after the other, so that for a while it differs. */
class LeaseSettingsTest {
    private final ScriptedCell cell = new ScriptedCell(3);

    private void makeLeader(ScriptedReplica next) {
        while (cell.leader() != next) {
            cell.leader().call(new Request.MoveLeader(next.id()));
            cell.run(500);
        }
    }

    private long servingAlone() {
        return cell.replicas().stream().filter(ScriptedReplica::servesAlone).count();
    }

    /** Cuts a leader off, and checks that no other replica serves while the old leader still answers alone. */
    private void cutOffAndExpectOneLeaderAtATime(ScriptedReplica leader) {
        leader.write("color", "old");
        cell.run(300);
        cell.separate(leader.id());
        boolean replaced = false;
        for (int ms = 0; ms < 30_000 && !replaced; ms++) {
            cell.run(1);
            assertTrue(servingAlone() <= 1, "two replicas answer reads alone, " + ms + " ms after one was cut off");
            replaced = servingAlone() == 1 && !leader.servesAlone();
        }
        assertTrue(replaced, "nobody took over");
        cell.leader().write("color", "new");
        assertFalse(leader.servesAlone());
        assertNotEquals("old", leader.read("color"));
    }

    /** The first replica with the new setting leads, or the last one with the old setting. */
    @ParameterizedTest
    @CsvSource({"10000, 1000", "1000, 10000", "10000, 100", "100, 10000", "1000, 1000"})
    void aLeaderWithAnotherSettingIsReplacedOnlyOnceItsLeaseIsOver(long ofLeader, long ofOthers) {
        cell.replicas().forEach(each -> each.set(PAXOS_LEASE_MS, ofOthers));
        cell.replica(1).set(PAXOS_LEASE_MS, ofLeader);
        cell.replicas().forEach(each -> each.set(PAXOS_HEARTBEAT_MS, Math.min(ofLeader, ofOthers) / 3));
        cell.startAll();
        makeLeader(cell.replica(1));
        cutOffAndExpectOneLeaderAtATime(cell.replica(1));
    }

    /** By default chrony corrects a clock by up to a twelfth, and two clocks perhaps in opposite directions. */
    @Test
    void theDefaultAllowsForClocksThatChronyCorrects() {
        cell.startAll();
        ScriptedReplica leader = cell.leader();
        cell.replicas().forEach(each -> each.clockPercent(each == leader ? 92 : 108));
        cutOffAndExpectOneLeaderAtATime(leader);
    }

    @Test
    void aLockHasOneHolderWhileTheSettingDiffers() {
        cell.replica(1).set(PAXOS_LEASE_MS, 10_000);
        cell.startAll();
        ScriptedReplica leader = cell.replica(1);
        makeLeader(leader);
        leader.call(new Request.OpenSession("s1", "one", 5_000, Map.of()));
        cell.replica(2).call(new Request.OpenSession("s2", "two", 60_000, Map.of()));
        assertInstanceOf(Reply.Granted.class, leader.call(acquireAs("s1", 0), Input.Called.LINEARIZABLE));
        long waiting = cell.replica(2).ask(acquireAs("s2", 60_000), 5_000, Input.Called.LINEARIZABLE);
        cell.run(500);
        cell.separate(1);
        long heldUntilMs = 0;
        while (cell.replica(2).answer(waiting) == null) {
            ClientCall keepAlive = ClientCall.of(new Request.KeepAlive("s1", 0, -1));
            long call = leader.ask(keepAlive, 500, Input.Called.LINEARIZABLE);
            cell.run(100);
            if (leader.answer(call) instanceof Reply.KeptAlive kept) {
                heldUntilMs = cell.nowMs() + kept.remainingMs();
            }
        }
        assertInstanceOf(Reply.Granted.class, cell.replica(2).answer(waiting));
        assertTrue(
                heldUntilMs <= cell.nowMs(),
                "the first holder was told that it holds for " + (heldUntilMs - cell.nowMs()) + " ms more");
    }

    private static ClientCall acquireAs(String session, long waitMs) {
        Name lock = new Name("/ls/" + ScriptedCell.NAME + "/lock");
        return ClientCall.of(
                new Request.Acquire(lock, LockMode.EXCLUSIVE, waitMs, false, LockCreation.PERMANENT, ""), session);
    }

    /** A lease of 10 s lasts 10 s, even if the acceptor that granted it is restarted with a setting of 1 s. */
    @Test
    void aLeaseOutlastsARestartWithAShorterOne() {
        cell.replicas().forEach(each -> each.set(PAXOS_LEASE_MS, 10_000));
        cell.startAll();
        ScriptedReplica leader = cell.leader();
        leader.write("color", "old");
        cell.run(300);
        cell.separate(leader.id());
        for (ScriptedReplica each : cell.replicas()) {
            if (each != leader) {
                each.kill();
                each.set(PAXOS_LEASE_MS, 1_000).start();
            }
        }
        while (leader.servesAlone()) {
            cell.run(1);
            assertTrue(servingAlone() <= 1, "two replicas answer reads alone");
        }
        cell.leader().write("color", "new");
    }

    /** The restarted acceptor hears the leader once more, and grants it less than the leader counts on by then. */
    @Test
    void aLaterAndShorterLeaseDoesNotEndTheLongerOne() {
        cell.replicas().forEach(each -> each.set(PAXOS_LEASE_MS, 10_000));
        cell.startAll();
        ScriptedReplica leader = cell.leader();
        cell.run(300);
        List<ScriptedReplica> others =
                cell.replicas().stream().filter(each -> each != leader).toList();
        cell.deliverOnly(sent -> sent.to() != leader.id());
        others.forEach(each -> {
            each.kill();
            each.set(PAXOS_LEASE_MS, 1_000).start();
        });
        cell.run(500);
        cell.separate(leader.id());
        while (leader.servesAlone()) {
            cell.run(1);
            assertTrue(servingAlone() <= 1, "two replicas answer reads alone");
        }
        cell.leader().write("color", "new");
    }

    /** Otherwise followers with a short lease would take over between two heartbeats of a leader with a long one. */
    @Test
    void aLeaderIsHeardAsOftenAsTheShortestLeaseNeeds() {
        cell.replica(1).set(PAXOS_LEASE_MS, 60_000).set(PAXOS_HEARTBEAT_MS, 20_000);
        cell.startAll();
        makeLeader(cell.replica(1));
        long epoch = cell.replica(1).running().status().epoch();
        cell.run(60_000);
        assertEquals(cell.replica(1), cell.leader());
        assertEquals(epoch, cell.replica(1).running().status().epoch());
    }
}
