package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockservice.api.Condition;
import io.lockservice.api.Name;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.scripted.ScriptedCell;
import io.lockservice.replica.scripted.ScriptedReplica;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every replica has the whole state, so the smallest heap limits its size. */
final class FullHeapTest {
    private final ScriptedCell cell = new ScriptedCell(3);

    @ParameterizedTest(name = "of the leader: {0}")
    @ValueSource(booleans = {true, false})
    void whileOneHeapIsFullOnlyWritesThatAddDataAreRefused(boolean ofLeader) {
        cell.startAll();
        ScriptedReplica leader = cell.leader();
        leader.write("there", "content");
        ScriptedReplica full = ofLeader ? leader : cell.replica(leader.id() % 3 + 1);
        full.give(new Input.HeapLimit(1));
        cell.run(3_000);
        Reply refused = leader.call(ScriptedReplica.writing("more", new byte[1]));
        assertEquals(
                ProblemCode.STORAGE_FULL,
                assertInstanceOf(Reply.Failed.class, refused).problem().code());
        assertEquals("content", leader.read("there"));
        Name there = Name.parse("/ls/local/there", ScriptedCell.NAME);
        assertInstanceOf(Reply.Done.class, leader.call(new Request.DeleteNode(there, false, Condition.NONE)));
        full.give(new Input.HeapLimit(1 << 20));
        cell.run(3_000);
        leader.write("more", "content");
    }

    @Test
    void theSmallestLimitGoesIntoTheLog() {
        cell.startAll();
        ScriptedReplica leader = cell.leader();
        ScriptedReplica follower = cell.replica(leader.id() % 3 + 1);
        leader.give(new Input.HeapLimit(3 << 20));
        follower.give(new Input.HeapLimit(2 << 20));
        cell.run(1_000);
        assertEquals(2 << 20, follower.running().state().heapLimitBytes());

        follower.give(new Input.HeapLimit(4 << 20));
        cell.run(1_000);
        assertEquals(3 << 20, follower.running().state().heapLimitBytes());
    }
}
