package io.lockservice.paxos;

import static io.lockservice.settings.Setting.PAXOS_LEASE_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.log.LogEntry;
import io.lockservice.log.LogWindow;
import io.lockservice.log.ProposalNumber;
import io.lockservice.log.Value;
import io.lockservice.settings.Settings;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ElectionTest {
    private static final long MS = 1_000_000;

    private final PaxosFixture cell = new PaxosFixture(3);

    @Test
    void aReplicaThatReturnsFromAPartitionDoesNotReplaceTheLeader() {
        PaxosFixture.Node leader = cell.elect();
        int alone = cell.other((id, node) -> node != leader).id;
        cell.deliverOnly(message -> message.from() != alone && message.to() != alone);
        cell.run(10_000);
        ProposalNumber number = leader.paxos.promised();
        cell.deliverOnly(message -> true);
        cell.run(5_000);
        assertTrue(leader.leading);
        assertEquals(number, leader.paxos.promised());
        assertEquals(leader.id, cell.node(alone).paxos.leadership().leader());
    }

    @Test
    void aReplicaThatAloneCannotHearTheLeaderDoesNotReplaceIt() {
        PaxosFixture.Node leader = cell.elect();
        int deaf = cell.other((id, node) -> node != leader).id;
        ProposalNumber number = leader.paxos.promised();
        cell.deliverOnly(message -> message.from() != leader.id || message.to() != deaf);
        cell.run(10_000);
        assertTrue(leader.leading);
        assertEquals(number, leader.paxos.promised());
    }

    @Test
    void aLeaderThatHearsNobodyStopsAndAnotherTakesOver() {
        PaxosFixture.Node leader = cell.elect();
        cell.deliverOnly(message -> message.to() != leader.id);
        cell.run(5_000);
        assertFalse(leader.leading);
        assertNotEquals(leader.id, cell.elect().id);
    }

    @Test
    void aBackupWhoseProbeComesTooEarlyProbesAgainSoon() {
        PaxosFixture.Node leader = cell.elect();
        cell.run(1_000);
        PaxosFixture.Node early = cell.other((id, node) -> node != leader);
        cell.deliverOnly(message -> message.to() != early.id);
        cell.run(400);
        cell.crash(leader.id);
        // The other one has granted the lease later, and only the early one can ask.
        cell.deliverOnly(message -> !(message.message() instanceof PaxosMessage.Probe) || message.from() == early.id);
        long crashedNanos = cell.nowNanos;
        assertEquals(early.id, cell.elect().id);
        long gapMs = (cell.nowNanos - crashedNanos) / MS;
        assertTrue(gapMs <= Settings.DEFAULT.get(PAXOS_LEASE_MS) + 60, "it led after " + gapMs + " ms");
    }

    @Test
    void twoOfThreeElectAndDecide() {
        PaxosFixture.Node leader = cell.elect();
        cell.crash(leader.id);
        PaxosFixture.Node successor = cell.elect();
        assertTrue(successor.propose("b"));
        cell.run(10);
        assertEquals(1, successor.applied().size());
    }

    @Test
    void nobodyLeadsBeforeTheLeaseOfADeadLeaderHasExpired() {
        PaxosFixture.Node leader = cell.elect();
        cell.run(20_000);
        cell.crash(leader.id);
        long deadSinceNanos = cell.nowNanos;
        cell.elect();
        long afterMs = (cell.nowNanos - deadSinceNanos) / MS;
        assertTrue(afterMs >= 300 && afterMs < 700, "a new leader after " + afterMs + " ms");
    }

    @Test
    void aLeaderThatResignsIsFollowedAtOnce() {
        PaxosFixture.Node leader = cell.elect();
        cell.run(1_000);
        long resignedNanos = cell.nowNanos;
        leader.paxos.leadership().resign(leader.paxos.leadership().successor(), "it stops", cell.nowNanos);
        assertFalse(leader.paxos.leadership().hasLease(cell.nowNanos));
        cell.deliver();
        PaxosFixture.Node successor = cell.elect();
        assertNotEquals(leader.id, successor.id);
        assertTrue(cell.nowNanos - resignedNanos <= 20 * MS);
    }

    @Test
    void aPromiseOfAnEarlierNumberDoesNotCount() {
        Proposer proposer = new Proposer(cell.configuration, new ProposalNumber(2, 1), 1);
        assertFalse(proposer.promise(2, new PaxosMessage.Promise(new ProposalNumber(1, 1), 1, List.of(), 0, 0)));
    }

    @Test
    void aCandidateSendsPrepareAtOnceButLeadsOnlyWhenItsOwnPromiseIsDurable() {
        PaxosFixture.Node former = cell.elect();
        PaxosFixture.Node candidate = cell.node(former.id % 3 + 1);
        candidate.holdJournal = true;
        former.paxos.leadership().resign(candidate.id, "it stops", cell.nowNanos);
        cell.run(100);
        assertEquals(candidate.id, former.paxos.promised().replicaId());
        assertEquals("candidate", candidate.paxos.leadership().role());
        candidate.release();
        assertTrue(candidate.leading);
    }

    /** The candidate never receives the promises, so it would repeat its Prepare forever. */
    @Test
    void aCandidateWithAHungDiskThatReceivesNothingDelaysTheElectionByOneLease() {
        PaxosFixture.Node former = cell.elect();
        PaxosFixture.Node candidate = cell.node(former.id % 3 + 1);
        candidate.holdJournal = true;
        cell.deliverOnly(sent -> sent.to() != candidate.id || sent.message() instanceof PaxosMessage.Resigned);
        former.paxos.leadership().resign(candidate.id, "it stops", cell.nowNanos);
        long resignedNanos = cell.nowNanos;
        assertNotEquals(candidate.id, cell.elect().id);
        assertTrue(cell.nowNanos - resignedNanos <= 1_600 * MS);
    }

    @Test
    void aVoteForAnEarlierNumberDoesNotCount() {
        PaxosFixture.Node leader = cell.elect();
        cell.run(100);
        leader.propose("open");
        int voter = leader.id % 3 + 1;
        long slot = leader.paxos.chosenSlot() + 1;
        ProposalNumber earlier = new ProposalNumber(leader.paxos.promised().sequence() - 1, leader.id);
        leader.paxos.receive(voter, voter, new PaxosMessage.Accepted(earlier, 1, slot, 0), cell.nowNanos);
        assertEquals(List.of(), leader.applied());
    }

    @Test
    void aNewLeaderFirstLearnsWhatItsAcceptorsKnowToBeChosen() {
        PaxosFixture.Node leader = cell.elect();
        PaxosFixture.Node behind = cell.node(leader.id % 3 + 1);
        cell.deliverOnly(message -> message.to() != behind.id);
        leader.propose("missed");
        cell.run(100);
        cell.deliverOnly(message -> true);
        leader.paxos.leadership().resign(behind.id, "it stops", cell.nowNanos);
        cell.deliver();
        assertTrue(behind.leading);
        assertEquals(List.of("missed"), behind.applied());
    }

    /** Its probe came too early for its own lease, but the others were willing. */
    @Test
    void aCandidateKeepsTheLeaseThatItsOwnAcceptorGranted() {
        Paxos follower = cell.node(3).paxos;
        ProposalNumber number = new ProposalNumber(1, 1);
        follower.receive(1, 1, new PaxosMessage.Heartbeat(number, 1, 0, 0, 0), 0);
        // A repeated Prepare moves the next probe to before the end of the lease.
        follower.receive(1, 1, new PaxosMessage.Prepare(number, 1), 0);
        cell.node(3).release();
        follower.tick(600 * MS);
        assertEquals(2, cell.count(PaxosMessage.Probe.class));
        follower.receive(1, 1, new PaxosMessage.ProbeAnswer(1, true, number), 600 * MS);
        follower.receive(2, 2, new PaxosMessage.ProbeAnswer(1, true, number), 600 * MS);
        assertEquals(number, follower.promised());
    }

    @Test
    void aRestartDoesNotGiveTheLeaseToTheProposerOfALearnedEntry() {
        Paxos follower = cell.node(2).paxos;
        ProposalNumber outdated = new ProposalNumber(2, 3);
        follower.receive(1, 1, new PaxosMessage.Heartbeat(new ProposalNumber(1, 1), 1, 0, 0, 0), 0);
        follower.receive(3, 3, new PaxosMessage.ChosenEntries(List.of(new LogEntry(1, outdated, Value.NO_OP)), 1), 0);
        cell.restart(2).paxos.persistPromise();
        follower = cell.restart(2).paxos;
        follower.receive(3, 3, new PaxosMessage.Resigned(outdated, 1), 0);
        follower.receive(3, 3, new PaxosMessage.Prepare(outdated, 2), 0);
        follower.receive(3, 3, new PaxosMessage.Prepare(outdated.next(3), 2), 0);
        assertEquals(2, cell.count(PaxosMessage.Rejected.class));
        assertEquals(outdated, follower.promised());
    }

    /** Version 8 could follow replica 3 with this journal. */
    @Test
    void aRestartDoesNotGiveTheLeaseToTheLastPromiseIfAnEntryIsAboveIt() {
        Paxos follower = cell.node(2).paxos;
        ProposalNumber former = new ProposalNumber(1, 1);
        ProposalNumber current = new ProposalNumber(2, 3);
        follower.receive(1, 1, new PaxosMessage.Heartbeat(former, 1, 0, 0, 0), 0);
        follower.receive(3, 3, new PaxosMessage.ChosenEntries(List.of(new LogEntry(1, current, Value.NO_OP)), 1), 0);
        follower = cell.restart(2).paxos;
        follower.receive(1, 1, new PaxosMessage.Resigned(former, 1), 0);
        follower.receive(1, 1, new PaxosMessage.Prepare(current.next(1), 2), 0);
        assertEquals(1, cell.count(PaxosMessage.Rejected.class));
        assertEquals(current, follower.promised());
    }

    /** The replica has restarted with a shorter {@code paxos.leaseMs}, and its journal does not show who holds the earlier lease. */
    @Test
    void aHeartbeatDoesNotShortenARecoveredLeaseOfAnUnknownHolder() {
        ProposalNumber learned = new ProposalNumber(2, 3);
        Acceptor acceptor = new Acceptor(2, Settings.DEFAULT, cell.node(2), new LogWindow(1 << 20));
        acceptor.rejectBelow(learned);
        acceptor.finishRecovery(10_000, 0);
        assertTrue(acceptor.heartbeat(3, new PaxosMessage.Heartbeat(learned, 1, 0, 0, 0), 0));
        assertEquals(10_000 * MS, acceptor.leaseRemainingNanos(0));
    }

    @Test
    void aCellThatRestartsWaitsForALeaseThatMayStillRun() {
        PaxosFixture.Node leader = cell.elect();
        cell.run(1_000);
        Set.of(1, 2, 3).forEach(cell::crash);
        Set.of(1, 2, 3).stream().filter(id -> id != leader.id).forEach(cell::restart);
        cell.network.clear();
        cell.run(950);
        assertFalse(cell.nodes.values().stream().anyMatch(node -> node != leader && node.leading));
        cell.elect();
    }

    @Test
    void everyCandidateTakesANumberAboveAllItHasSeen() {
        ProposalNumber highest = ProposalNumber.NONE;
        for (int life = 0; life < 5; life++) {
            PaxosFixture.Node leader = cell.elect();
            ProposalNumber number = leader.paxos.promised();
            assertTrue(number.isAbove(highest), number + " after " + highest);
            highest = number;
            cell.crash(leader.id);
            cell.elect();
            cell.restart(leader.id);
            cell.run(3_000);
            cell.nodes.values().stream().filter(node -> node.leading).toList().forEach(node -> {
                cell.crash(node.id);
                cell.restart(node.id);
            });
        }
    }
}
