package io.lockservice.programs;

import io.lockservice.process.Programs;
import io.lockservice.process.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The numbered processes of one program. Each has a directory, with its output in the file {@code log}. */
final class Processes implements AutoCloseable {
    static final String CLASS_PATH = System.getProperty("java.class.path");

    /** A small heap, and the time in each line of the log. */
    static final List<String> JVM_OPTIONS = List.of(
            "-Xmx384m",
            "-XX:+UseSerialGC",
            "-Dorg.slf4j.simpleLogger.showDateTime=true",
            "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS");

    private final Path directory;
    private final String name;
    private final Map<Integer, Process> running = new ConcurrentHashMap<>();

    Processes(Path directory, String name) {
        this.directory = directory;
        this.name = name;
    }

    /** The directory of a process. */
    Path home(int id) throws IOException {
        return Files.createDirectories(directory.resolve(name + "-" + id));
    }

    /** Writes a file into the directory of a process, and returns its path. */
    String file(int id, String fileName, String content) throws IOException {
        return Files.writeString(home(id).resolve(fileName), content).toString();
    }

    void start(int id, List<String> command) throws IOException {
        ProcessBuilder program = new ProcessBuilder(command).directory(home(id).toFile());
        running.put(id, Programs.start(program, home(id).resolve("log")));
    }

    /** The processes that were started and not killed. */
    Set<Integer> running() {
        return Set.copyOf(running.keySet());
    }

    /** Sends SIGTERM to a process, and waits for its end. */
    void stop(int id) {
        Process process = Objects.requireNonNull(running.get(id));
        process.destroy();
        Waiting.await(name + " " + id + " stops").ignoreExceptions().until(() -> !process.isAlive());
        running.remove(id);
    }

    /** Sends SIGKILL to a process and all that descend from it, and waits for its end. */
    void kill(int id) {
        Process process = running.remove(id);
        if (process != null) {
            Programs.kill(process);
        }
    }

    @Override
    public void close() {
        running().forEach(this::kill);
    }
}
