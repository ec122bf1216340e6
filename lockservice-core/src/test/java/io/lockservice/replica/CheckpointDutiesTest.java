package io.lockservice.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.replica.scripted.ScriptedCell;
import io.lockservice.replica.scripted.ScriptedReplica;
import java.util.List;
import org.junit.jupiter.api.Test;

class CheckpointDutiesTest {
    private final ScriptedCell cell = new ScriptedCell(3);

    @Test
    void theDiskIsToldOnceToHurryEachCheckpointThatSomebodyWaitsFor() {
        cell.startAll();
        ScriptedReplica leader = cell.leader();
        for (int i = 0; i < 2; i++) {
            leader.write("color", "blue " + i);
            leader.give(new Input.CheckpointWanted());
            cell.run(100);
        }
        assertEquals(List.of(25, 25), leader.disk().hurries());
    }
}
