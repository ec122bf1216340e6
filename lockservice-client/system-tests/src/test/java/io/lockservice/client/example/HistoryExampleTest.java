package io.lockservice.client.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.api.history.FileVersion;
import io.lockservice.api.history.Moment;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.history.History;
import io.lockservice.client.history.Rollback;
import io.lockservice.client.node.Nodes;
import io.lockservice.client.testkit.LockServiceCell;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The snippet of docs/using/history.md. */
@Timeout(120)
class HistoryExampleTest {
    private static final String FILE = "/ls/local/config/shop/web.yml";

    @Test
    void theLastChangeIsUndone() throws InterruptedException {
        try (LockServiceCell cell = LockServiceCell.builder().replicas(1).start();
                Printed printed = new Printed()) {
            LockServiceClient client = cell.client("example");
            Nodes nodes = Nodes.of(cell.session("example"));
            nodes.createFile(FILE, "size: 3".getBytes(UTF_8), false).await();
            nodes.setContents(FILE, "size: 4".getBytes(UTF_8)).await();

            History history = History.of(client);
            FileVersion last =
                    history.versions("/ls/local/config/shop/web.yml", 1).await().get(0);
            Moment before = Moment.ofRevision(last.revision() - 1);
            System.out.println(new String(
                    history.read("/ls/local/config/shop/web.yml", before).await(), UTF_8));

            Rollback rollback = history.planRollback("/ls/local/config/shop/web.yml", before)
                    .await();
            rollback.changes().forEach(change -> System.out.println(change.action() + " " + change.name()));
            // Compare and swap: fails with generation-mismatch if somebody else has written since the plan.
            rollback.commit().await();

            printed.await("size: 3");
            printed.await("UPDATE /ls/test/config/shop/web.yml");
            assertEquals("size: 3", nodes.getContentsAndStat(FILE).await().text());
        }
    }
}
