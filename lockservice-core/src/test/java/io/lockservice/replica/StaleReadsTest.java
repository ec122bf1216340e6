package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Request;
import io.lockservice.replica.scripted.ScriptedCell;
import io.lockservice.replica.scripted.ScriptedReplica;
import io.lockservice.settings.Setting;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** {@code maxStaleMs} at a replica that is cut off together with its leader, and after a machine was suspended. */
class StaleReadsTest {
    private static final long MAX_STALE_MS = 200;

    @Test
    void aFollowerTrustsALeaderThatIsCutOffOnlyAsLongAsThatOneIsSure() {
        ScriptedCell cell = new ScriptedCell(5);
        cell.startAll();
        ScriptedReplica leader = cell.leader();
        ScriptedReplica follower = cell.replica(leader.id() % 5 + 1);
        leader.write("color", "old");
        cell.run(1_000);
        assertEquals("old", follower.read("color", MAX_STALE_MS));
        cell.separate(leader.id(), follower.id());
        cell.run(100);
        assertEquals("old", follower.read("color", MAX_STALE_MS), "nobody else can lead yet");
        cell.runUntil(() ->
                cell.replicas().stream().anyMatch(each -> each != leader && each != follower && each.servesAlone()));
        cell.replicas().stream()
                .filter(each -> each != leader && each.servesAlone())
                .findFirst()
                .orElseThrow()
                .write("color", "new");
        long overwrittenMs = cell.nowMs();
        while (!follower.read("color", MAX_STALE_MS).equals("TOO_STALE")) {
            assertTrue(cell.nowMs() <= overwrittenMs + MAX_STALE_MS, "older than was asked for");
        }
    }

    /** Such a client waits until its own replica has the write, so any delay would limit how often it can write. */
    @Test
    void allReplicasHearOfAWriteWithATurnAtOnce() {
        ScriptedCell cell = new ScriptedCell(3);
        cell.replicas().forEach(each -> each.set(Setting.PAXOS_ANNOUNCE_MS, 100));
        cell.startAll();
        ScriptedReplica follower = cell.replica(cell.leader().id() % 3 + 1);
        follower.call(new Request.OpenSession("s", "a client with turns", 10_000, Map.of()));
        for (long turn = 1; turn <= 5; turn++) {
            String content = "turn " + turn;
            Request write = new Request.Transaction(
                    List.of(new Request.Guard.Turn(turn - 1, turn)),
                    List.of(ScriptedReplica.writing("color", content.getBytes(StandardCharsets.UTF_8))),
                    List.of());
            follower.call(new ClientCall(write, ClientCall.ANONYMOUS, "s", null, null), Input.Called.LINEARIZABLE);
            cell.run(1);
            cell.replicas().forEach(each -> assertEquals(content, each.readHere("color")));
        }
    }

    /** The clock of the whole machine stood still, so that nothing seems to have become older. */
    @Test
    void aSuspendedReplicaMustHearFromALeaderAgain() {
        ScriptedCell cell = new ScriptedCell(3);
        cell.startAll();
        ScriptedReplica leader = cell.leader();
        ScriptedReplica follower = cell.replica(leader.id() % 3 + 1);
        leader.write("color", "old");
        cell.run(1_000);
        cell.separate(follower.id());
        follower.clockPercent(0);
        cell.run(5_000);
        leader.write("color", "new");
        follower.clockPercent(100);
        follower.give(new Input.ClockJumped());
        assertEquals("TOO_STALE", follower.read("color", MAX_STALE_MS));
        cell.deliverAll();
        cell.run(1_000);
        assertEquals("new", follower.read("color", MAX_STALE_MS));
    }
}
