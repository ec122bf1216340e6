package io.lockservice.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.log.LogRecord;
import io.lockservice.paxos.PaxosFixture.Node;
import org.junit.jupiter.api.Test;

/** A follower applies only so much in a step, and goes on in the next. */
final class FullStepsTest {
    private static final int ROOM = 3;

    private final PaxosFixture cell = new PaxosFixture(3);
    private final Node leader = cell.elect();
    private final Node follower = cell.other((id, node) -> !node.leading);

    @Test
    void aFollowerCatchesUpInPiecesAndAsksForNothingTwice() {
        cell.crash(follower.id);
        propose(100);
        follower.room = 0;
        cell.down.remove(follower.id);
        cell.run(1_000);

        assertEquals(1, cell.count(PaxosMessage.CatchUp.class));
        assertEquals(34, stepsToFinish());
        assertEquals(leader.applied(), follower.applied());
    }

    @Test
    void aFollowerAppliesWhatItHasAcceptedInPieces() {
        follower.room = 0;
        propose(30);
        cell.run(10);

        assertEquals(10, stepsToFinish());
        assertEquals(leader.applied(), follower.applied());
        assertEquals(0, cell.count(PaxosMessage.CatchUp.class));
    }

    @Test
    void aFollowerThatCannotKeepUpStopsAcceptingAndCatchesUpLater() {
        follower.room = 0;
        propose(200);

        assertTrue(follower.journal.stream()
                        .filter(LogRecord.Accepted.class::isInstance)
                        .count()
                < 100);
        follower.room = Integer.MAX_VALUE;
        cell.run(1_000);
        assertEquals(leader.applied(), follower.applied());
        assertFalse(follower.paxos.hasLeftWork());
    }

    private void propose(int commands) {
        for (int i = 0; i < commands; i++) {
            leader.propose("c" + i);
            cell.deliver();
        }
    }

    private int stepsToFinish() {
        int steps = 0;
        for (; follower.paxos.hasLeftWork(); steps++) {
            follower.room = ROOM;
            follower.paxos.continueWork(cell.nowNanos);
            assertTrue(follower.room >= 0);
        }
        return steps;
    }
}
