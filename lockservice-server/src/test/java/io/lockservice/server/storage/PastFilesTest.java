package io.lockservice.server.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.server.storage.files.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PastFilesTest {
    private static final long KEEP_MS = 60_000;
    private static final long MUCH_BYTES = 1 << 30;

    @TempDir
    private Path data;

    private long nowMs = 1_800_000_000_000L;

    private PastFiles start() {
        return new PastFiles(data, KEEP_MS, 100, () -> Instant.ofEpochMilli(nowMs));
    }

    private PastFiles keep(String... names) throws IOException {
        PastFiles past = start();
        for (String name : names) {
            past.keep(Files.write(data.resolve(name), new byte[100]));
            nowMs += 10_000;
        }
        return past;
    }

    private List<String> kept() throws IOException {
        return Volume.names(DataFile.PAST.in(data));
    }

    @Test
    void aFileStaysForItsTimeAlsoAcrossARestart() throws IOException {
        keep("b", "a");
        nowMs += KEEP_MS - 20_001;
        assertFalse(start().sweep(MUCH_BYTES));
        nowMs++;
        assertTrue(start().sweep(MUCH_BYTES));
        assertEquals(List.of("a"), kept());
    }

    @Test
    void theOldestGoUntilTheRestTakesNoMoreThanStaysSpare() throws IOException {
        PastFiles past = keep("c", "b", "a");
        assertFalse(past.sweep(400));
        assertTrue(past.sweep(399));
        assertEquals(List.of("a", "b"), kept());
        assertTrue(past.sweep(-1_000));
        assertEquals(List.of(), kept());
    }

    @Test
    void withoutATimeNothingIsKept() throws IOException {
        new PastFiles(data, 0, 100, () -> Instant.EPOCH).keep(Files.createFile(data.resolve("a")));
        assertFalse(DataFile.PAST.isIn(data));
    }
}
