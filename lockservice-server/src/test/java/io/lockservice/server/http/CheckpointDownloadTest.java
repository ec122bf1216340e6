package io.lockservice.server.http;

import static io.lockservice.process.Capability.LINUX;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Reply;
import io.lockservice.log.CheckpointName;
import io.lockservice.process.Needs;
import io.lockservice.process.Waiting;
import io.lockservice.server.ScriptedReplica;
import io.lockservice.server.driver.CheckpointStorage;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups that take long. */
@Tag("long")
final class CheckpointDownloadTest extends ResourceTest {
    private static final String PATH = "/v1/cell/checkpoint";
    private static final String REPORTED = "Accept: application/vnd.lockservice.reported-backup";

    /** Shortens the time between two signs of life. */
    private static final String HASTY_PROXY = "X-Envoy-Expected-Rq-Timeout-Ms: 30";

    /** More than the buffers of a connection hold. */
    private final String content = "0123456789abcde\n".repeat(1 << 20);

    private final Path file;

    CheckpointDownloadTest(@TempDir Path directory) throws IOException {
        file = Files.writeString(directory.resolve("checkpoint-9"), content);
        replica.answer(call -> new Reply.CellState(List.of(), 1, 0, 1, 0));
        replica.checkpoint(() -> new CheckpointStorage.Stored(new CheckpointName(9, content.length(), 1), file, 77, 8));
    }

    @Test
    void aWaitingRequestGetsInterimResponsesAndThenTheFile() throws IOException {
        Runnable complete = replica.holdCheckpoints();
        try (Wire wire = ask(HASTY_PROXY, "Accept: */*")) {
            assertEquals(100, wire.read().status());
            assertEquals(100, wire.read().status());
            complete.run();
            Wire.Response response = wire.read();
            while (response.status() == 100) {
                response = wire.read();
            }
            assertEquals(200, response.status());
            assertTrue(content.equals(response.text()));
        }
    }

    @Test
    void reportsTheProgressAndSendsAFileThatIsDeletedMeanwhile() throws IOException {
        Runnable complete = replica.holdCheckpoints();
        try (Wire wire = ask(REPORTED)) {
            assertEquals(200, wire.read().status());
            String line = wire.readChunk();
            assertEquals("{\"step\":\"writing\",\"percent\":40}\n", line);
            complete.run();
            while (line.contains("writing")) {
                line = wire.readChunk();
            }
            assertEquals("{\"step\":\"sending\",\"revision\":77,\"bytes\":16777216}\n", line);
            Files.delete(file);
            StringBuilder sent = new StringBuilder();
            for (String piece = wire.readChunk(); !piece.isEmpty(); piece = wire.readChunk()) {
                sent.append(piece);
            }
            assertTrue(content.contentEquals(sent));
        }
    }

    @Test
    void aFileThatIsGoneIsAProblemInBothForms() throws IOException {
        Files.delete(file);
        for (int i = 0; i < 3; i++) {
            assertEquals(503, server.get(PATH).status());
            try (Wire wire = ask(REPORTED)) {
                assertEquals(200, wire.read().status());
                String line = wire.readChunk();
                while (line.contains("writing")) {
                    line = wire.readChunk();
                }
                assertTrue(new JsonObject(line).getString("detail").contains("could not be read"), line);
                assertEquals("", wire.readChunk());
            }
        }
    }

    @Test
    void aClientThatLeavesMakesRoomForAnother() throws Exception {
        replica.holdCheckpoints();
        try (Wire staying = ask(REPORTED)) {
            assertEquals(200, staying.read().status());
            try (Wire leaving = ask(HASTY_PROXY)) {
                assertEquals(100, leaving.read().status());
                assertEquals(503, server.get(PATH).status());
            }
            replica.awaitGone();
            try (Wire next = ask(REPORTED)) {
                assertEquals(200, next.read().status());
            }
        }
    }

    @Test
    @Needs(LINUX)
    void aClientThatLeavesDuringTheFileLeavesItClosed() throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(server.url() + PATH)).build();
        try (InputStream body = HttpClient.newHttpClient()
                .send(request, BodyHandlers.ofInputStream())
                .body()) {
            assertEquals('0', body.read());
            assertTrue(isFileOpen());
        }
        Waiting.until("the file is closed", () -> !isFileOpen());
    }

    private boolean isFileOpen() throws IOException {
        for (File descriptor : Objects.requireNonNull(new File("/proc/self/fd").listFiles())) {
            if (descriptor.getCanonicalPath().equals(file.toRealPath().toString())) {
                return true;
            }
        }
        return false;
    }

    @Test
    void aRequestCanNameTheRevisionThatIsEnough() throws IOException {
        Files.writeString(file, "short");
        assertEquals(200, server.get(PATH, "Lockservice-Backup-Revision: 5").status());
        assertEquals(5, replica.checkpointRevision());
        assertEquals(200, server.get(PATH, "Lockservice-Backup-Revision: 999").status());
        assertEquals(ScriptedReplica.REVISION, replica.checkpointRevision(), "the cell has no more");
        assertEquals(400, server.get(PATH, "Lockservice-Backup-Revision: null").status());
    }

    private Wire ask(String... headers) throws IOException {
        return server.connect().send(Wire.request("GET", PATH, new byte[0], headers));
    }
}
