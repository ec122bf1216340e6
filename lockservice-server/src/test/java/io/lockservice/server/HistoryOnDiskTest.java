package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.local.LocalCell;
import io.lockservice.process.Waiting;
import io.lockservice.server.backup.Restoration;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The history is part of the state, so it goes wherever that goes. */
@Tag("long")
final class HistoryOnDiskTest {
    private static final String FILE = "/ls/test/config/app";

    private static String must(LocalCell cell, int id, String method, String path, String body) throws Exception {
        HttpResponse<String> reply = cell.send(id, method, path, body, "Lockservice-Timeout-Ms", "30000");
        assertEquals(2, reply.statusCode() / 100, reply.body());
        return reply.body();
    }

    private static JsonObject write(LocalCell cell, String content) throws Exception {
        return new JsonObject(must(cell, 1, "PUT", "/v1/files" + FILE + "?parents=true", content));
    }

    private static void assertEachHas(LocalCell cell, String history) throws Exception {
        cell.awaitReady(1, 2, 3);
        long revision = new JsonObject(must(cell, 1, "GET", "/v1/cell", "")).getLong("revision");
        for (int id : new int[] {1, 2, 3}) {
            Waiting.until("it has caught up", () -> cell.replica(id).status().revision() >= revision);
            assertEquals(history, must(cell, id, "GET", "/v1/history" + FILE + "?consistency=stale", ""));
        }
    }

    @Test
    void itSurvivesARestartARestoreAndACatchUpFromACheckpoint(@TempDir Path directory) throws Exception {
        try (LocalCell cell = new LocalCell(directory, 3, "")) {
            cell.start(1, 2, 3);
            cell.awaitReady(1, 2, 3);
            long first = write(cell, "one").getLong("modifiedRevision");
            String second = write(cell, "two").getString("modifiedAt");
            // The restart of replica 1 finds some versions in this checkpoint, and one in its journal.
            backUp(cell, directory.resolve("early"));
            write(cell, "three");
            String history = must(cell, 1, "GET", "/v1/history" + FILE, "");
            cell.stop(1, 2, 3);
            cell.start(1, 2, 3);
            assertEachHas(cell, history);

            Path backup = backUp(cell, directory.resolve("backup"));
            cell.stop(1, 2, 3);
            for (int id = 1; id <= 3; id++) {
                Files.move(cell.data(id), directory.resolve("lost-" + id));
            }
            Restoration.of(backup, cell.config(), 1, cell.data(1), System.currentTimeMillis(), step -> {});
            cell.start(1, 2, 3);
            assertEachHas(cell, history);
            String metrics = must(cell, 2, "GET", "/metrics", "");
            assertTrue(metrics.matches("(?s).*\nlockservice_checkpoint_fetched_total\\S+ [1-9].*"), metrics);

            must(cell, 2, "POST", "/v1/rollback/ls/test/config", "{\"revision\":" + first + "}");
            assertEquals("one", must(cell, 3, "GET", "/v1/files" + FILE, ""));
            must(cell, 3, "POST", "/v1/rollback/ls/test/config", "{\"time\":\"" + second + "\"}");
            assertEquals("two", must(cell, 2, "GET", "/v1/files" + FILE, ""));
        }
    }

    private static Path backUp(LocalCell cell, Path to) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(cell.replica(1).url() + "/v1/cell/checkpoint"))
                .build();
        assertEquals(
                200,
                HttpClient.newHttpClient()
                        .send(request, HttpResponse.BodyHandlers.ofFile(to))
                        .statusCode());
        return to;
    }
}
