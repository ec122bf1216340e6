package io.lockservice.comparison.lockservice;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The CPU time of the event loop that runs a replica. */
final class LoopTime {
    /** What Linux keeps of {@code vert.x-eventloop-thread-0}. The replica's other loops have names of their own. */
    private static final String NAME = "vert.x-eventloo";

    private LoopTime() {}

    /** Reads it from {@code /proc/PID/task}. Fails rather than guess between threads of the same name. */
    static Duration of(Path tasks) throws IOException {
        try (Stream<Path> threads = Files.list(tasks)) {
            List<Path> loops = threads.filter(LoopTime::isLoop).toList();
            if (loops.size() != 1) {
                throw new IOException(tasks + " has " + loops.size() + " threads named " + NAME + " instead of one");
            }
            return Duration.ofNanos(Long.parseLong(
                    Files.readString(loops.getFirst().resolve("schedstat")).split(" ", -1)[0]));
        }
    }

    private static boolean isLoop(Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).startsWith(NAME);
        } catch (IOException ended) {
            return false;
        }
    }
}
