package io.lockservice.example.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.RunningProgram;
import java.util.List;
import org.junit.jupiter.api.Test;

class SettingsIT extends ExampleFixture {
    @Test
    void aChangeReachesEveryInstanceAndReadsStayInMemory() throws Exception {
        List<RunningProgram> instances = List.of(example("settings", "serve"), example("settings", "serve"));
        for (RunningProgram instance : instances) {
            instance.await("read color=blue");
        }
        cell.killLeader();
        assertEquals(0, example("settings", "set", "color=green").exitStatus());
        for (RunningProgram instance : instances) {
            instance.await("the settings are color=green");
            long fromTheCell = instance.awaitNumber("read color=green.* so far: (\\d+)");
            assertTrue(fromTheCell < 20_000, fromTheCell + " of at least 400,000 reads asked the cell");
        }
    }

    @Test
    void anInstanceThatIsStoppedInOrderReportsNoFailure() throws Exception {
        RunningProgram instance = example("settings", "serve");
        // Its first burst of reads begins now.
        instance.await("the settings are color=blue");
        instance.signal("TERM");
        assertEquals(143, instance.exitStatus());
        instance.awaitEndOfOutput();
        assertEquals(List.of(), instance.all("(.*(?:unknown|Exception).*)"));
    }
}
