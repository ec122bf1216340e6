package io.lockservice.programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The numbered processes of one program. Each has a directory, with its output in the file {@code log}. */
final class Processes implements AutoCloseable {
    private final Path directory;
    private final String name;
    private final Map<Integer, Process> running = new ConcurrentHashMap<>();

    Processes(Path directory, String name) {
        this.directory = directory;
        this.name = name;
    }

    /** The command for a Java program that starts quickly and needs little memory. */
    static List<String> java(String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx384m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        command.addAll(List.of(arguments));
        return command;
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
        running.put(
                id,
                new ProcessBuilder(command)
                        .directory(home(id).toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(
                                home(id).resolve("log").toFile()))
                        .start());
    }

    /** The processes that were started and not killed. */
    Set<Integer> running() {
        return Set.copyOf(running.keySet());
    }

    /** Sends a signal such as {@code STOP}. */
    void signal(int id, String signal) throws IOException, InterruptedException {
        Process process = running.get(id);
        if (process == null
                || new ProcessBuilder("kill", "-" + signal, Long.toString(process.pid()))
                                .start()
                                .waitFor()
                        != 0) {
            throw new IOException(name + " " + id + " does not run");
        }
    }

    /** Sends SIGKILL to a process and all that descend from it, and waits for its end. */
    void kill(int id) {
        Process process = running.remove(id);
        if (process != null) {
            killFamily(process.toHandle());
            process.onExit().join();
        }
    }

    static void killFamily(ProcessHandle parent) {
        Stream.concat(Stream.of(parent), parent.descendants()).toList().forEach(ProcessHandle::destroyForcibly);
    }

    @Override
    public void close() {
        running().forEach(this::kill);
    }
}
