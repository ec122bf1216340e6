package io.lockservice.example.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.lockservice.process.RunningProgram;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;

class FleetIT extends ExampleFixture {
    @Test
    void deadAndBrokenMachinesAreReplacedWhileTheLeaderDies() throws Exception {
        RunningProgram manager = example("fleet", "manager", "a");
        for (int i = 0; i < 3; i++) {
            manager.await("is healthy");
        }
        long pid =
                Long.parseLong(manager.all("machine-1 is healthy.*pid (\\d+)").get(0));
        String address = manager.all("machine-2 is healthy at (.*),").get(0);

        ProcessHandle broken = ProcessHandle.of(Long.parseLong(
                        manager.all("machine-2 is healthy.*pid (\\d+)").get(0)))
                .orElseThrow();

        cell.killLeader();
        URI.create("http://" + address + "/break").toURL().openStream().close();
        manager.await("machine-2 is broken");
        assertNotEquals(address, manager.await("machine-2 is healthy at (.*),"));

        ProcessHandle.of(pid).orElseThrow().destroyForcibly();
        manager.await("machine-1 is missing");
        assertNotEquals(pid, manager.awaitNumber("machine-1 is healthy.*pid (\\d+)"));
        broken.onExit().get();
        assertEquals(List.of("missing", "healthy"), manager.all("machine-3 is (\\w+)"));
    }
}
