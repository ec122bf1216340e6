package io.lockservice.comparison.lockservice;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LoopTimeTest {
    @TempDir
    private Path tasks = Path.of("");

    @Test
    void onlyTheReplicasLoopCounts() throws IOException {
        thread(1, "vert.x-acceptor");
        thread(2, "vert.x-eventloo");
        thread(3, "lockservice-soc");
        thread(4, "checks-1-1");
        assertEquals(Duration.ofNanos(2_000), LoopTime.of(tasks));
    }

    @Test
    void twoLoopsOfTheSameNameAreRefused() throws IOException {
        thread(1, "vert.x-eventloo");
        thread(2, "vert.x-eventloo");
        assertThrows(IOException.class, () -> LoopTime.of(tasks));
    }

    private void thread(int id, String name) throws IOException {
        Path thread = Files.createDirectory(tasks.resolve(Integer.toString(id)));
        Files.writeString(thread.resolve("comm"), name + "\n");
        Files.writeString(thread.resolve("schedstat"), id + "000 7 8\n");
    }
}
