package io.lockservice.client.evidence;

import io.lockservice.client.fake.JavaProcess;
import io.lockservice.client.testkit.Ports;
import io.lockservice.server.Main;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A cell of three server processes with DNS, on free ports of the loopback address. Thread-safe. */
final class ReplicaProcesses implements AutoCloseable {
    static final List<Integer> ALL = List.of(1, 2, 3);

    private final Path directory;
    private final List<String> jvmOptions;
    private final List<Integer> ports = Ports.free(3 * ALL.size());
    private final Map<Integer, Process> running = new ConcurrentHashMap<>();

    /** Writes the configuration. All files are in {@code directory}. */
    ReplicaProcesses(Path directory, long dnsMaxStaleMs) throws IOException {
        // Small journal files and frequent checkpoints, so that a restart reads both, and the disk has little to do.
        this(
                directory,
                "dns: {maxStaleMs: " + dnsMaxStaleMs
                        + "}\njournal: {segmentBytes: 16777216}\ncheckpoint: {slots: 1000}",
                List.of());
    }

    /** The same with other {@code settings} in the configuration, and further options for Java. */
    ReplicaProcesses(Path directory, String settings, List<String> jvmOptions) throws IOException {
        this.directory = directory;
        this.jvmOptions = jvmOptions;
        StringBuilder yaml = new StringBuilder("cell: test\nreplicas:\n");
        for (int id : ALL) {
            yaml.append("  - {id: %d, host: 127.0.0.1, bus: %d, http: %d, dns: %d}%n"
                    .formatted(id, port(id, 0), port(id, 1), dnsPort(id)));
        }
        yaml.append(settings).append("\n");
        Files.writeString(directory.resolve("cell.yaml"), yaml);
    }

    private int port(int id, int which) {
        return ports.get(which * ALL.size() + id - 1);
    }

    int dnsPort(int id) {
        return port(id, 2);
    }

    /** The URL of a path at this replica. */
    URI uri(int id, String path) {
        return URI.create("http://127.0.0.1:" + port(id, 1) + path);
    }

    String[] urls() {
        return ALL.stream()
                .map(id -> "http://127.0.0.1:" + port(id, 1))
                .toList()
                .toArray(String[]::new);
    }

    /** Starts a replica; its output goes to a file beside its data. */
    void start(int id) {
        List<String> arguments = List.of(
                "--config", directory.resolve("cell.yaml").toString(),
                "--replica", Integer.toString(id),
                "--data", directory.resolve("data-" + id).toString());
        Path log = directory.resolve("replica-" + id + ".log");
        try {
            running.put(
                    id,
                    JavaProcess.startWithLog(Main.class, jvmOptions, arguments, log)
                            .process());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kills these replicas at once, with SIGKILL. Returns when they have ended. */
    void kill(List<Integer> ids) throws InterruptedException {
        List<Process> victims = new ArrayList<>();
        for (int id : ids) {
            Process process = running.remove(id);
            if (process != null) {
                victims.add(process.destroyForcibly());
            }
        }
        for (Process process : victims) {
            process.waitFor();
        }
    }

    @Override
    public void close() {
        running.values().forEach(Process::destroyForcibly);
        running.values().forEach(process -> process.onExit().join());
    }
}
