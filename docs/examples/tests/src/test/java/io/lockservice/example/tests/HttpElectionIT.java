package io.lockservice.example.tests;

import static io.lockservice.client.testkit.LockServiceCell.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.election.LeaderElection;
import io.lockservice.client.testkit.ClientNetwork;
import io.lockservice.process.RunningProgram;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The elections in other languages all follow the same rules. */
class HttpElectionIT extends ExampleFixture {
    private static final String LEADS = "leads with token (\\d+)";
    private static final String LOCK = "/v1/locks/ls/local/examples/http-leader";

    @Test
    @EnabledOnOs(OS.LINUX)
    void shell() throws Exception {
        needs("curl");
        followsTheRules(List.of("../http-election/elect.sh"));
    }

    @Test
    void python() throws Exception {
        needs("python3");
        followsTheRules(List.of("../http-election/elect.py"));
    }

    @Test
    void go(@TempDir Path directory) throws Exception {
        needs("go");
        String program = directory.resolve("elect").toString();
        environment.put(
                "GOCACHE", Path.of("target", "go-cache").toAbsolutePath().toString());
        assertEquals(
                0,
                start(List.of("go", "build", "-o", program, "../http-election/elect.go"))
                        .exitStatus());
        followsTheRules(List.of(program));
    }

    private void needs(String program) throws Exception {
        assertEquals(
                0, start(List.of("sh", "-c", "command -v " + program)).exitStatus(), program + " is not installed");
    }

    private void followsTheRules(List<String> command) throws Exception {
        LockServiceClient operator = cell.client("operator");
        ClientNetwork networkOfB = cell.network("b");
        cell.transferLeadership(1);
        RunningProgram a = start(command, "a");
        long first = a.awaitNumber(LEADS);
        environment.put("LOCKSERVICE_CELL", String.join(",", networkOfB.urls()));
        RunningProgram b = start(command, "b");

        // Both programs talk to this replica.
        cell.kill(1);
        do {
            assertEquals(first, a.fromNow().awaitNumber(LEADS));
        } while (await(operator.execute(Operation.get(LOCK)))
                .json()
                .path("waiters")
                .isEmpty());
        assertEquals(List.of(), b.all(LEADS));

        await(operator.execute(Operation.delete(LOCK + "?force=true")));
        a.await("has stopped");
        long second = b.awaitNumber(LEADS);
        assertTrue(second > first);

        networkOfB.partition();
        assertTrue(a.awaitNumber(LEADS) > second);
        assertEquals(List.of("b"), b.all("(.*) has stopped"), "it must stop before the other one leads");

        a.signal("TERM");
        a.exitStatus();
        assertEquals(Optional.empty(), await(LeaderElection.currentLeader(operator, "/ls/local/examples/http-leader")));
    }
}
