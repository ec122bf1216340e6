package io.lockservice.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.log.Configuration;
import org.junit.jupiter.api.Test;

/** A new configuration is proposed only once a majority of its voters has everything that was chosen before. */
class ReconfigurationTest {
    private static final long TICK_MS = 10;

    private final PaxosFixture cell = new PaxosFixture(3);
    private final PaxosFixture.Node leader = cell.elect();
    private final int kept = leader.id % 3 + 1;
    private final int removed = kept % 3 + 1;
    private final Configuration two = cell.configuration.without(removed);

    @Test
    void theNewVotersHaveEverythingThatWasDecidedBefore() {
        settleDown();
        // The next command reaches the replica that will be removed, but not the one that stays. So it is chosen.
        cell.deliverOnly(sent -> sent.to() != kept || !carriesValues(sent.message()));
        leader.propose("chosen by the leader and the one that goes");
        cell.run(TICK_MS);
        assertTrue(leader.applied().contains("chosen by the leader and the one that goes"));
        assertTrue(leader.paxos.leadership().reconfigure(two, false, cell.nowNanos));
        cell.run(500);
        assertEquals(
                cell.configuration, leader.paxos.membership().configuration(), "a majority of the two lacks a slot");

        cell.deliverOnly(sent -> true);
        cell.run(300);
        assertEquals(two, leader.paxos.membership().configuration());
        assertEquals(two, cell.node(kept).paxos.membership().configuration());
        assertTrue(cell.node(kept).applied().contains("chosen by the leader and the one that goes"));
    }

    @Test
    void openSlotsAreChosenBeforeTheChangeAndNewCommandsAfterIt() {
        settleDown();
        cell.deliverOnly(sent -> !(sent.message() instanceof PaxosMessage.Accepted));
        leader.propose("open");
        assertTrue(leader.paxos.leadership().reconfigure(two, false, cell.nowNanos));
        cell.run(100);
        assertFalse(isProposed(two), "a majority of the two may not be one of those who have to choose what is open");
        cell.deliverOnly(sent -> true);
        leader.propose("meanwhile");
        cell.run(500);
        assertEquals(two, leader.paxos.membership().configuration());
        assertTrue(leader.applied().contains("open"));
        assertTrue(leader.applied().contains("meanwhile"));
    }

    @Test
    void aChangeThatCannotBeDrainedIsGivenUp() {
        settleDown();
        cell.deliverOnly(sent -> sent.to() != kept || !carriesValues(sent.message()));
        leader.propose("the one that stays never gets this");
        cell.run(TICK_MS);
        assertTrue(leader.paxos.leadership().reconfigure(two, false, cell.nowNanos));
        assertFalse(leader.paxos.leadership().reconfigure(two, false, cell.nowNanos), "one at a time");
        cell.run(1_500);
        assertFalse(leader.paxos.leadership().isReconfiguring());
        cell.deliverOnly(sent -> true);
        cell.run(500);
        assertEquals(cell.configuration, leader.paxos.membership().configuration());
        assertTrue(leader.paxos.leadership().reconfigure(two, false, cell.nowNanos), "it may be asked for again");
    }

    @Test
    void aReplicaThatJustDiedDoesNotCountForTheQuorum() {
        settleDown();
        cell.deliverOnly(sent -> sent.to() != kept && sent.from() != kept);
        assertTrue(leader.paxos.leadership().reconfigure(two, false, cell.nowNanos));
        leader.propose("meanwhile");
        cell.run(500);
        assertTrue(leader.applied().contains("meanwhile"), "the others go on");
        cell.run(1_000);
        assertFalse(leader.paxos.leadership().isReconfiguring());
        assertEquals(cell.configuration, leader.paxos.membership().configuration());
    }

    /** Such a change may be wanted again and again, for as long as a replica catches up. */
    @Test
    void commandsDoNotWaitForAVoterThatLagsFarBehind() {
        settleDown();
        cell.deliverOnly(sent -> sent.to() != kept || !carriesValues(sent.message()));
        for (int slot = 0; slot <= Leader.MAX_RECONFIGURE_LAG_SLOTS; slot++) {
            leader.propose("before");
            cell.run(1);
        }
        assertTrue(leader.paxos.leadership().reconfigure(two, false, cell.nowNanos));
        cell.run(100);
        leader.propose("meanwhile");
        cell.run(100);
        assertTrue(leader.applied().contains("meanwhile"));
        assertFalse(isProposed(two));
    }

    /** All have all, and the leader knows. */
    private void settleDown() {
        leader.propose("known to all");
        // Ends between two heartbeats, because in this network the answers to one arrive at the moment when it was
        // sent.
        cell.run(550);
        assertFalse(leader.paxos.leadership().isReconfiguring());
    }

    private boolean isProposed(Configuration next) {
        return cell.sent.stream()
                .anyMatch(sent -> sent.message() instanceof PaxosMessage.Accept accept
                        && next.equals(accept.value().configuration()));
    }

    private static boolean carriesValues(PaxosMessage message) {
        return message instanceof PaxosMessage.Accept || message instanceof PaxosMessage.ChosenEntries;
    }
}
