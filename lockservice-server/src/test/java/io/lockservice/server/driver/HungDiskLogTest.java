package io.lockservice.server.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.server.LogLines;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class HungDiskLogTest {
    @Test
    void logsEachChangeOnceAndNotOnTheCallingThread() {
        Queue<Runnable> writer = new ArrayDeque<>();
        HungDiskLog log = new HungDiskLog(2, writer::add);
        try (LogLines lines = new LogLines(HungDiskLog.class.getName())) {
            List.of(false, true, true, false, false).forEach(log::update);
            assertEquals(List.of(), lines.containing(""));

            while (!writer.isEmpty()) {
                writer.remove().run();
            }
            assertEquals(
                    List.of("replica 2: its disk is hung", "replica 2: its disk syncs again"),
                    lines.containing("").stream()
                            .map(line -> line.replaceFirst(": a write.*", ""))
                            .toList());
        }
    }
}
