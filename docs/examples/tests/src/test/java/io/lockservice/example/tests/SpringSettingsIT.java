package io.lockservice.example.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.client.transport.Response;
import io.lockservice.process.RunningProgram;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class SpringSettingsIT extends ExampleFixture {
    private static final String DIRECTORY = "/ls/local/examples/config";
    private static final String OFFER = "today: (.*)";

    @Test
    void theOfferFollowsTheConsoleAndImportsWhileLeadersDie() throws Exception {
        RunningProgram cafe = example("spring-settings");
        cafe.await("water for 0 cents");

        RunningProgram importing = startImport();
        cell.killLeader();
        assertEquals(0, importing.exitStatus());
        cafe.await("coffee for 250 cents");

        cell.repair();
        cell.killLeader();
        edit("coffee", "tea");
        cafe.await("tea for 250 cents");

        edit("tea", "milk\n  cents: free");
        cafe.await("keeps its settings.*'offer.cents'.*cafe.yml - 4:10");

        assertEquals(0, startImport().exitStatus());
        cafe.await("coffee for 250 cents");
        assertEquals(
                List.of("water for 0 cents", "coffee for 250 cents", "tea for 250 cents", "coffee for 250 cents"),
                cafe.all(OFFER));
    }

    private RunningProgram startImport() throws IOException {
        Path lockctl = Path.of("../../../lockservice-client/target/lockctl.jar");
        return jar(lockctl, "import", "../spring-settings/config", DIRECTORY);
    }

    /** The requests of the console's editor. */
    private void edit(String from, String to) {
        LockServiceClient console = cell.client("console");
        String path = "/v1/files" + DIRECTORY + "/cafe.yml";
        Response file = LockServiceCell.await(console.execute(Operation.get(path)));
        LockServiceCell.await(console.execute(Operation.put(path)
                .header("If-Match", Objects.requireNonNull(file.header("ETag")))
                .withBody(Buffer.buffer(file.body().toString().replace(from, to)))));
    }
}
