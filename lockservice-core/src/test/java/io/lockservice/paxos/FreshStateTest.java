package io.lockservice.paxos;

import static io.lockservice.settings.Setting.PAXOS_HEARTBEAT_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.log.LogRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A message of the leader is not enough. The state of a replica is up to date only once it has everything that the
 * leader knew.
 */
final class FreshStateTest {
    private static final int COMMANDS = 20;

    private final PaxosFixture cell = new PaxosFixture(3);

    private void propose(PaxosFixture.Node leader) {
        for (int i = 0; i < COMMANDS; i++) {
            assertTrue(leader.propose("command " + i));
            cell.deliver();
        }
    }

    private long ageMs(PaxosFixture.Node node) {
        return node.paxos.leadership().stateAgeMs(cell.nowNanos);
    }

    private void assertFresh(PaxosFixture.Node node) {
        long ageMs = ageMs(node);
        assertTrue(
                ageMs >= 0 && ageMs <= 2 * cell.settings.get(PAXOS_HEARTBEAT_MS),
                "replica " + node.id + ": " + ageMs + " ms");
        assertEquals(COMMANDS, node.applied().size());
    }

    @Test
    void aRestartedReplicaIsNotFreshUntilItHasCaughtUp() {
        PaxosFixture.Node leader = cell.elect();
        PaxosFixture.Node away = cell.other((id, node) -> node != leader);
        cell.crash(away.id);
        propose(leader);
        PaxosFixture.Node back = cell.restart(away.id);
        cell.deliverOnly(message -> !(message.message() instanceof PaxosMessage.ChosenEntries));
        cell.run(500);
        assertEquals(leader.id, back.paxos.leadership().leader(), "it hears the leader");
        assertEquals(-1, ageMs(back));
        cell.deliverOnly(message -> true);
        cell.run(1_000);
        assertFresh(back);
    }

    @Test
    void aReplicaThatWasCutOffIsNotFreshUntilItHasCaughtUp() {
        PaxosFixture.Node leader = cell.elect();
        cell.run(500);
        PaxosFixture.Node away = cell.other((id, node) -> node != leader);
        cell.deliverOnly(message -> message.to() != away.id);
        propose(leader);
        cell.run(500);
        cell.deliverOnly(message -> !(message.message() instanceof PaxosMessage.ChosenEntries));
        cell.run(500);
        assertTrue(ageMs(away) >= 900, "it has heard the leader for long, and knows what it knew: " + ageMs(away));
        cell.deliverOnly(message -> true);
        cell.run(1_000);
        assertFresh(away);
    }

    /** A candidate that crashed before its own promise was durable issues the same number again. */
    @Test
    void aPromiseFromBeforeARestartDoesNotMakeTheStateFresh() {
        PaxosFixture.Node former = cell.elect();
        cell.run(1_000);
        int id = former.id % 3 + 1;
        List<LogRecord> durable = List.copyOf(cell.node(id).journal);
        PaxosMessage resigned = new PaxosMessage.Resigned(former.paxos.promised(), id);
        cell.deliverOnly(sent -> sent.to() != id || sent.message() instanceof PaxosMessage.Resigned);
        former.paxos.leadership().resign(id, "it stops", cell.nowNanos);
        cell.deliver();
        PaxosMessage promise = new PaxosMessage.Promise(former.paxos.promised(), 2, List.of(), 0, 1);
        cell.crash(id);
        propose(cell.elect());

        cell.node(id).journal.retainAll(durable);
        PaxosFixture.Node restarted = cell.restart(id);
        restarted.paxos.receive(former.id, former.id, resigned, cell.nowNanos);
        restarted.paxos.receive(former.id, former.id, promise, cell.nowNanos);
        restarted.release();
        assertTrue(restarted.leading);
        assertEquals(List.of(), restarted.applied());
        assertEquals(-1, ageMs(restarted));
    }

    @Test
    void underANewLeaderNobodyIsFreshBeforeEarlierSlotsAreApplied() {
        PaxosFixture.Node leader = cell.elect();
        propose(leader);
        for (int id = 1; id <= 3; id++) {
            cell.crash(id);
        }
        for (int id = 1; id <= 3; id++) {
            cell.restart(id);
        }
        cell.deliverOnly(message -> !(message.message() instanceof PaxosMessage.Accept));
        PaxosFixture.Node next = cell.elect();
        cell.run(500);
        for (int id = 1; id <= 3; id++) {
            assertEquals(next.id, cell.node(id).paxos.leadership().leader());
            assertEquals(-1, ageMs(cell.node(id)), "replica " + id + " does not know what was acknowledged before");
        }
        cell.deliverOnly(message -> true);
        cell.run(1_000);
        for (int id = 1; id <= 3; id++) {
            assertFresh(cell.node(id));
        }
    }
}
