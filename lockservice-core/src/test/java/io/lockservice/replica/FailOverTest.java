package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Reply;
import io.lockservice.replica.scripted.ScriptedCell;
import io.lockservice.replica.scripted.ScriptedReplica;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How long clients wait if the leader is killed. */
class FailOverTest {
    private static final int KILLS = 30;

    /** A short lease, a random delay of up to 150 ms, and a few messages and syncs. */
    private static final long MAX_MS = 650;

    private final ScriptedCell cell = new ScriptedCell(3);

    @Test
    void anotherReplicaServesSoon() {
        cell.startAll();
        List<Long> waitedMs = new ArrayList<>();
        for (int i = 0; i < KILLS; i++) {
            ScriptedReplica leader = cell.leader();
            // The kills come at different times between two heartbeats, when the leader has been heard regularly for a
            // while.
            cell.run(13_000 + 7 * i);
            leader.kill();
            waitedMs.add(writeAt(cell.replica(leader.id() % 3 + 1)));
            leader.start();
        }
        assertTrue(waitedMs.stream().allMatch(each -> each <= MAX_MS), () -> "clients waited for " + waitedMs + " ms");
    }

    private long writeAt(ScriptedReplica follower) {
        long sinceMs = cell.nowMs();
        long call = follower.ask(
                ClientCall.of(ScriptedReplica.writing("file", new byte[1])), 5_000, Input.Called.LINEARIZABLE);
        cell.runUntil(() -> follower.answer(call) instanceof Reply.Written);
        return cell.nowMs() - sinceMs;
    }
}
