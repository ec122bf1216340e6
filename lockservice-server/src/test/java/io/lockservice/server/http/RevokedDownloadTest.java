package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockservice.api.Reply;
import io.lockservice.api.StaticToken;
import io.lockservice.log.CheckpointName;
import io.lockservice.process.Waiting;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.driver.CheckpointStorage;
import io.lockservice.server.security.Authenticator;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A backup is not for an operator whose token is removed while it waits or downloads. */
@Timeout(60)
@Tag("long")
final class RevokedDownloadTest {
    private static final String PATH = "/v1/cell/checkpoint";

    /** More than the buffers of a connection hold. */
    private static final int BYTES = 256 << 20;

    private final Path tokens;
    private final Authenticator callers;
    private final HttpApiFixture server;

    RevokedDownloadTest(@TempDir Path directory) throws IOException {
        tokens = Files.writeString(
                directory.resolve("tokens.txt"),
                StaticToken.of("operator", "old").line());
        callers = Authenticator.of(CellConfig.of("paris", List.of())
                .withSecurity(new CellConfig.Security(false, Set.of("operator"), tokens, null)));
        Path file = directory.resolve("checkpoint-9");
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(BYTES);
        }
        server = new HttpApiFixture(callers);
        server.replica.answer(call -> new Reply.CellState(List.of(), 1, 0, 1, 0));
        server.replica.checkpoint(() -> new CheckpointStorage.Stored(new CheckpointName(9, BYTES, 1), file, 77, 8));
    }

    @AfterEach
    void close() {
        server.close();
    }

    private void revoke() throws IOException {
        Files.writeString(tokens, StaticToken.of("operator", "new").line());
        assertEquals(List.of(), callers.reload());
    }

    private InputStream download(String type) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(server.url() + PATH))
                .header("Authorization", "Bearer old")
                .header("Accept", type)
                .build();
        return HttpClient.newHttpClient()
                .send(request, BodyHandlers.ofInputStream())
                .body();
    }

    @Test
    void aRequestThatWaitsForTheCheckpointIsRefused() throws Exception {
        server.replica.holdCheckpoints();
        try (Wire wire = server.connect().send(Wire.request("GET", PATH, new byte[0], "Authorization: Bearer old"))) {
            server.replica.next();
            revoke();
            assertEquals(401, wire.read().status());
        }
    }

    @Test
    void aDownloadIsCutOffInBothForms() throws Exception {
        try (InputStream plain = download("application/octet-stream");
                InputStream reported = download("application/vnd.lockservice.reported-backup")) {
            revoke();
            Waiting.until(
                    "both downloads are refused",
                    () -> server.audited.stream()
                                    .filter(line -> line.endsWith("unauthenticated"))
                                    .count()
                            >= 2);
            assertThrows(IOException.class, () -> plain.transferTo(OutputStream.nullOutputStream()));
            assertThrows(IOException.class, () -> reported.transferTo(OutputStream.nullOutputStream()));
        }
    }
}
