package io.lockservice.client.cli;

import static io.lockservice.client.cell.FailedCalls.failure;
import static io.lockservice.process.Waiting.result;
import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.history.History;
import io.lockservice.client.registry.Health;
import io.lockservice.client.registry.Instance;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Registration;
import io.lockservice.derived.ReplicaProbe;
import io.lockservice.local.LocalCell;
import io.lockservice.process.CellProcesses;
import io.lockservice.process.Release;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A program reports its status to a cell of the previous release, and goes on while that is upgraded. */
@Tag("releases")
@Timeout(240)
class StatusUpgradeTest {
    private static final Release OLD = Release.PREVIOUS.withServerBuilt();

    private final BlockingQueue<Integer> found = new LinkedBlockingQueue<>();

    private static Ran run(CellProcesses cell, String line) {
        return Ran.with(
                Tokens.environment(List.of(cell.urls()[0]), "operator"), "", (line + " --timeout 60").split(" "));
    }

    private void goUpAndDown(Registration web) throws InterruptedException {
        result(web.report(Health.UP));
        assertEquals(1, found.take());
        result(web.report(Health.down("broken")));
        assertEquals(0, found.take());
    }

    @Test
    void anInstanceThatIsNotUpIsNeverFound(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory);
                LockServiceClient client = LockServiceClient.connect(
                        ClientOptions.of(cell.urls()[0]).bearerToken(LocalCell.tokenOf("operator")))) {
            cell.members(1);
            cell.configure(Tokens.settings(directory));
            cell.useRelease(OLD);
            cell.start(1);
            assertEquals("SERVICE  INSTANCES\n", run(cell, "services").done().out());
            NameRegistry registry =
                    NameRegistry.of(client, SessionOptions.named("web").withLeaseMs(60_000), 1);
            Registration web = registry.register("web", "1", Instance.at("10.0.0.1", 80), Health.down("starting"));
            result(web.registered());
            result(registry.resolve("web"))
                    .addListener(change -> found.add(change.instances().size()));
            assertEquals(0, found.take());
            result(web.report(Health.UP));
            assertEquals(
                    "10.0.0.1:80  up\n",
                    run(cell, "resolve web --status any").done().out());
            run(cell, "resolve web --status down").failed(1, "there is no instance of web that is down");
            for (String line : List.of("history", "cat /ls/local/services/web/1 --revision 1")) {
                run(cell, line).failed(1, "too old to keep a history");
            }
            assertEquals(
                    "replica-too-old",
                    failure(
                                    LockServiceException.class,
                                    History.of(client).rules().future())
                            .code());
            run(cell, "drain web 1").failed(1, "too old to drain");
            run(cell, "drain --address 10.0.0.1").failed(1, "web/1: this replica is too old to drain");
            run(cell, "register web 2 --address 127.0.0.1 --port 1 --check tcp").failed(1, "too old to check");
            assertEquals(
                    "web/1  10.0.0.1:80  up\n",
                    run(cell, "services web 1").succeeded().out());
            assertEquals(
                    1,
                    run(cell, "services web --tag a --tag b")
                            .done()
                            .out()
                            .lines()
                            .count());
            goUpAndDown(web);

            cell.signal(1, "TERM");
            cell.awaitExit(1);
            cell.useCurrent();
            cell.start(1);
            until("the replica is ready", new ReplicaProbe(cell.urls()[0], -1, null)::isReady);
            goUpAndDown(web);
            run(cell, "resolve web --status any").failed(1, "there is no instance of web");

            assertEquals(0, run(cell, "upgrade finish").status());
            goUpAndDown(web);
            assertEquals(
                    "10.0.0.1:80  down  broken\n",
                    run(cell, "resolve web --status any").done().out());
        }
    }
}
