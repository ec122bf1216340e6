package io.lockservice.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.process.CellProcesses;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves a cell by changing the configuration and restarting the replicas. */
@Tag("long")
final class MovedCellTest {
    @Test
    void replicasUseNewPortsAfterARestart(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory)) {
            RetryingClient client = new RetryingClient(cell, 1, () -> {});
            cell.startAll();
            cell.awaitAllCaughtUp();
            assertEquals(201, put(client, "before"));
            for (int id = 1; id <= CellProcesses.REPLICAS; id++) {
                cell.kill(id);
            }
            cell.move();
            cell.startAll();
            cell.awaitCell(seen -> CellProcesses.allCaughtUp(seen) && isWhereItsFileSays(cell, seen));
            assertEquals(200, put(client, "after"));
        }
    }

    private static boolean isWhereItsFileSays(CellProcesses cell, JsonNode seen) {
        for (JsonNode replica : seen.get("replicas")) {
            int id = replica.get("id").asInt();
            if (replica.get("http").asInt() != cell.uri(id, "/").getPort()) {
                return false;
            }
        }
        return true;
    }

    private static int put(RetryingClient client, String content) throws Exception {
        return client.ask("PUT", "/v1/files/ls/test/color", null, content.getBytes(StandardCharsets.UTF_8))
                .status();
    }
}
