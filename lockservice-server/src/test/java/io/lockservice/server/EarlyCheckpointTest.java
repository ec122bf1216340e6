package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.local.LocalCell;
import io.lockservice.server.storage.DataFile;
import io.lockservice.server.storage.checkpoint.CheckpointStore;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
final class EarlyCheckpointTest {
    /** It counts as 17 commands. */
    private static final String MANY_WRITES = IntStream.range(0, 128)
            .mapToObj(i -> "{\"op\":\"write\",\"name\":\"/ls/test/f" + i + "\",\"content\":\"x\"}")
            .collect(Collectors.joining(",", "{\"then\":[", "]}"));

    /** A slow machine may also write the checkpoint before the stop, because the replica then seems to have time. */
    @Test
    void afterAnOrderlyStopTheNextStartFindsACheckpoint(@TempDir Path directory) throws Exception {
        try (LocalCell cell = new LocalCell(directory, 1, "")) {
            cell.start(1);
            cell.awaitReady(1);
            for (int i = 0; i < 375; i++) {
                assertEquals(
                        200,
                        cell.send(1, "POST", "/v1/txn", MANY_WRITES, "Lockservice-Timeout-Ms", "30000")
                                .statusCode());
            }

            cell.stop(1);

            List<Path> checkpoints = CheckpointStore.filesIn(DataFile.CHECKPOINTS.in(cell.data(1)));
            assertEquals(1, checkpoints.size(), checkpoints::toString);
            cell.start(1);
            cell.awaitReady(1);
            assertEquals("x", cell.send(1, "GET", "/v1/files/ls/test/f127", "").body());
        }
    }
}
