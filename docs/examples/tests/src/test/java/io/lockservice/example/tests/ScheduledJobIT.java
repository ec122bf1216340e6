package io.lockservice.example.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.process.RunningProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScheduledJobIT extends ExampleFixture {
    private static final String WROTE = "wrote the report at (.*)";

    @Test
    void oneOfTwoHostsRunsTheJobEachTime() throws Exception {
        RunningProgram a = example("scheduled-job");
        RunningProgram b = example("scheduled-job");
        a.await("waiting");
        b.await("waiting");
        awaitRuns(1);
        cell.killLeader();
        awaitRuns(2);
        a.signal("TERM");
        b.fromNow().await(WROTE);

        List<Instant> runs = Stream.concat(a.all(WROTE).stream(), b.all(WROTE).stream())
                .map(Instant::parse)
                .sorted()
                .toList();
        assertTrue(runs.size() >= 3, runs.toString());
        for (int i = 1; i < runs.size(); i++) {
            // The lock lasts 8 s from the request for it, and the request may be slow.
            assertTrue(Duration.between(runs.get(i - 1), runs.get(i)).toMillis() > 2_000, runs.toString());
        }
    }

    /** Which host wins is open, so this waits for the events of the lock. */
    private void awaitRuns(int count) {
        LockServiceClient client = cell.client();
        String since = "";
        for (int runs = 0; runs < count; ) {
            Operation poll = Operation.get("/v1/events?name=/ls/local/examples&recursive=true&waitMs=20000" + since);
            JsonNode answer =
                    LockServiceCell.await(client.execute(poll.waiting(20_000))).json();
            runs += Collections.frequency(answer.findValuesAsText("type"), "lock-acquired");
            since = "&since=" + answer.path("revision");
        }
    }

    @Test
    void lockctlRunsTheScriptOnOneHostAtATime() throws Exception {
        String wrote = "wrote the report with token (\\d+)";
        RunningProgram a = elect();
        long first = a.awaitNumber(wrote);
        RunningProgram b = elect();
        cell.killLeader();
        cell.leader();
        assertEquals(first, a.fromNow().awaitNumber(wrote));
        assertEquals(List.of(), b.all(wrote));
        a.signal("TERM");
        assertTrue(b.awaitNumber(wrote) > first);
    }

    private RunningProgram elect() throws IOException {
        Path lockctl = Path.of("../../../lockservice-client/target/lockctl.jar");
        return jar(lockctl, "elect", "/ls/local/examples/report", "--", "../scheduled-job/report.sh");
    }
}
