package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.local.LocalCell;
import io.lockservice.process.Waiting;
import io.lockservice.server.backup.Restoration;
import io.lockservice.server.storage.checkpoint.CheckpointStore;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator restores a backup on one replica while the others keep their data. */
@Tag("slow")
final class UnusedBackupTest {
    private static final String FILE = "/v1/files/ls/test/color";

    @TempDir
    private Path directory;

    @Test
    void aWarningSaysThatTheCellDoesNotUseTheRestoredBackup() throws Exception {
        try (LocalCell cell = new LocalCell(directory, 3, "paxos: {leaseMs: 200, heartbeatMs: 50}\n");
                LogLines log = new LogLines(CheckpointStore.class.getName())) {
            cell.start(1, 2, 3);
            cell.awaitReady(1, 2, 3);
            assertEquals(201, cell.send(1, "PUT", FILE, "blue").statusCode());
            Path backup = directory.resolve("backup");
            HttpRequest download = HttpRequest.newBuilder(
                            URI.create(cell.replica(1).url() + "/v1/cell/checkpoint"))
                    .build();
            HttpClient.newHttpClient().send(download, BodyHandlers.ofFile(backup));
            assertEquals(200, cell.send(1, "PUT", FILE, "green").statusCode());

            cell.stop(1);
            Files.move(cell.data(1), directory.resolve("lost"));
            Restoration.of(backup, cell.config(), 1, cell.data(1), System.currentTimeMillis(), step -> {});
            cell.start(1);
            cell.awaitReady(1);

            Waiting.until(
                    "a warning",
                    () -> !log.containing("the backup that was restored here is not used")
                            .isEmpty());
            assertEquals("green", cell.send(1, "GET", FILE, "").body());
        }
    }
}
