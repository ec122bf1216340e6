package io.lockservice.example.tests;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.RunningProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScheduledJobIT extends ExampleFixture {
    private static final String WROTE = "wrote the report of tick (\\d+)";

    private static List<Long> ticks(RunningProgram... hosts) {
        return Stream.of(hosts)
                .flatMap(each -> each.all(WROTE).stream())
                .map(Long::valueOf)
                .toList();
    }

    @Test
    void oneOfTwoHostsRunsEachTick() throws Exception {
        RunningProgram a = example("scheduled-job");
        RunningProgram b = example("scheduled-job");
        a.await("waiting");
        b.await("waiting");
        until("a tick has run", () -> !ticks(a, b).isEmpty());
        cell.killLeader();
        int before = ticks(a, b).size();
        until("a tick has run after the failover", () -> ticks(a, b).size() > before);
        a.signal("TERM");
        a.exitStatus();
        b.fromNow().await(WROTE);

        List<Long> ticks = ticks(a, b);
        assertEquals(ticks.stream().distinct().toList(), ticks);
        assertTrue(ticks.stream().allMatch(tick -> tick % 5 == 0), ticks.toString());
    }

    @Test
    void lockctlRunsTheScriptOnceForEachTick() throws Exception {
        RunningProgram a = once();
        RunningProgram b = once();
        for (RunningProgram each : List.of(a, b)) {
            assertEquals(0, each.exitStatus());
            each.awaitEndOfOutput();
        }
        // The two calls have different ticks only if the period ends between them.
        assertEquals(ticks(a, b).stream().distinct().toList(), ticks(a, b));
        assertTrue(ticks(a, b).getFirst() % 86_400 == 0, ticks(a, b).toString());
    }

    private RunningProgram once() throws IOException {
        Path lockctl = Path.of("../../../lockservice-client/target/lockctl.jar");
        return jar(lockctl, "once", "/ls/local/examples/report", "--every", "24h", "--", "../scheduled-job/report.sh");
    }
}
