package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.scripted.ScriptedCell;
import io.lockservice.replica.scripted.ScriptedReplica;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The client learns that a removal is done, even if the leader changes meanwhile. */
class RemovalTest {
    private final ScriptedCell cell = new ScriptedCell(3);
    private final ScriptedReplica leader = bootstrapped();

    private ScriptedReplica bootstrapped() {
        cell.startAll();
        ScriptedReplica first = cell.leader();
        cell.run(2_000);
        return first;
    }

    private ScriptedReplica follower() {
        return cell.replica(leader.id() % 3 + 1);
    }

    private static Request removalOf(ScriptedReplica replica) {
        return new Request.RemoveReplica(replica.id(), false);
    }

    @Test
    void aFollowerIsAskedToRemoveTheLeader() {
        assertEquals(new Reply.Done(), follower().call(removalOf(leader)));
        cell.runUntil(() -> !leader.isRunning());
        assertEquals("this replica was removed from the cell", leader.stopReason());
    }

    @Test
    void theLeaderIsAskedToRemoveItself() {
        assertEquals(new Reply.Done(), leader.call(removalOf(leader)));
        cell.runUntil(() -> !leader.isRunning());
    }

    @Test
    void theLeaderDiesBeforeItAnswers() {
        ScriptedReplica leaving = cell.replica(6 - leader.id() - follower().id());
        long call = follower().ask(ClientCall.of(removalOf(leaving)), 30_000, Input.Called.LINEARIZABLE);
        cell.runUntil(() -> !leader.running().configuration().ids().contains(leaving.id()));
        leader.kill();
        cell.run(1);
        assertEquals(null, follower().answer(call));
        leader.start();
        cell.runUntil(() -> follower().answer(call) != null);
        assertEquals(new Reply.Done(), follower().answer(call));
    }

    @Test
    void aRemovalThatIsRepeatedIsDoneAlsoAfterARestart() {
        assertEquals(new Reply.Done(), follower().call(removalOf(leader)));
        cell.runUntil(() -> !leader.isRunning());
        cell.replicas().stream().filter(ScriptedReplica::isRunning).forEach(each -> {
            each.kill();
            each.start();
        });
        assertEquals(new Reply.Done(), follower().call(removalOf(leader)));
    }

    /** A leader takes a while to notice that a replica is silent. */
    @Test
    void aReplicaThatJustDiedDoesNotCountForTheQuorum() {
        ScriptedReplica other = cell.replica(6 - leader.id() - follower().id());
        other.kill();
        cell.run(50);
        Reply.Failed failed = assertInstanceOf(Reply.Failed.class, leader.call(removalOf(follower())));
        assertEquals(ProblemCode.QUORUM_AT_RISK, failed.problem().code());
        assertTrue(failed.problem().detail().contains("[" + other.id() + "] did not respond"), failed.toString());
        assertEquals(new Reply.Done(), leader.call(removalOf(other)), "the one that is gone can be removed");
    }

    /**
     * A script sends each request once the last one is answered. At that time the cell may still be recording the new
     * address of a replica.
     */
    @Test
    void aRemovalWaitsForAnotherChangeToEnd() {
        ScriptedCell five = new ScriptedCell(5);
        five.startAll();
        ScriptedReplica first = five.leader();
        five.run(2_000);
        List<Long> calls = new ArrayList<>();
        five.replicas().stream()
                .filter(each -> each != first)
                .limit(2)
                .forEach(
                        each -> calls.add(first.ask(ClientCall.of(removalOf(each)), 5_000, Input.Called.LINEARIZABLE)));
        five.runUntil(() -> calls.stream().allMatch(call -> first.answer(call) != null));
        calls.forEach(call -> assertEquals(new Reply.Done(), first.answer(call)));
        assertEquals(3, first.running().configuration().voters().size());
    }

    @Test
    void removingAnUnknownReplicaIsNotFound() {
        Reply.Failed failed =
                assertInstanceOf(Reply.Failed.class, follower().call(new Request.RemoveReplica(9, false)));
        assertEquals(ProblemCode.NOT_FOUND, failed.problem().code());
        assertFalse(cell.leader().running().configuration().ids().contains(9));
    }
}
