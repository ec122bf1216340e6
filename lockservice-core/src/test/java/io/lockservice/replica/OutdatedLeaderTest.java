package io.lockservice.replica;

import static io.lockservice.settings.Setting.PAXOS_LEASE_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.paxos.PaxosMessage;
import io.lockservice.replica.scripted.ScriptedCell;
import io.lockservice.replica.scripted.ScriptedReplica;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A replica that has missed two changes of members is elected by former voters, while the real leader has its lease. */
class OutdatedLeaderTest {
    private final ScriptedCell cell = new ScriptedCell(5);
    private final ScriptedReplica leader = cell.replica(1);
    private final ScriptedReplica outdated = cell.replica(3);

    @Test
    void itDoesNotTakeOverTheLeaseOfTheRealLeader() {
        electByFormerVoters();
        cell.separate(1);
        cell.runUntil(() -> outdated.servesAlone() || cell.replica(2).servesAlone());
        outdated.write("color", "new");
        assertNotEquals("old", leader.read("color"));
    }

    @Test
    void itGivesUpOnceItKnowsTheNewVoters() {
        electByFormerVoters();
        cell.separate(1, 2);
        cell.runUntil(() -> outdated.running().configuration().voters().size() < 5);
        assertEquals("follower", outdated.running().status().role());
    }

    @Test
    void itDoesNotMakeAnOldStateSeemFresh() {
        electByFormerVoters();
        leader.write("color", "new");
        cell.run(500);
        assertEquals("TOO_STALE", cell.replica(4).read("color", 400));
    }

    private void electByFormerVoters() {
        cell.replicas().forEach(each -> each.set(PAXOS_LEASE_MS, 3_000));
        cell.startAll();
        while (cell.leader() != leader) {
            cell.leader().call(new Request.MoveLeader(1));
            cell.run(500);
        }
        leader.write("color", "old");
        cell.run(500);
        cell.separate(3, 5);
        assertInstanceOf(Reply.Done.class, leader.call(new Request.RemoveReplica(5, false)));
        assertInstanceOf(Reply.Done.class, leader.call(new Request.RemoveReplica(4, false)));
        assertEquals(List.of(1, 2, 3), leader.running().configuration().voters());

        // Replica 3 wins the election before it learns of the removals.
        cell.deliverOnly(sent -> Set.of(1, 2).containsAll(List.of(sent.from(), sent.to()))
                || (Math.min(sent.from(), sent.to()) == 3 && isOfItsElection(sent)));
        cell.runUntil(() -> outdated.running().status().role().equals("leader"));
    }

    private static boolean isOfItsElection(ScriptedCell.Sent sent) {
        return sent.message() instanceof Message.Consensus consensus
                && (sent.from() == 3 || consensus.message() instanceof PaxosMessage.Vote);
    }
}
