package io.lockservice.client.testkit;

import io.lockservice.api.StaticToken;
import io.lockservice.server.Main;
import io.lockservice.server.ReplicaServer;
import io.lockservice.server.config.ConfigFile;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cell whose callers have tokens, set up with files as an operator does it. No replica runs until it is started. */
public final class TokenCell implements AutoCloseable {
    private static final List<String> PRINCIPALS = List.of("operator", "a-web", "a-batch", "b-api");

    private final Path directory;
    private final int size;
    private final List<Integer> ports;
    private final Map<Integer, ReplicaServer> running = new TreeMap<>();
    private final Map<Integer, Process> released = new TreeMap<>();

    /** A cell of {@code size} replicas, with its files in {@code directory}. */
    public TokenCell(Path directory, int size) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.size = size;
        this.ports = FreePorts.find(2 * size);
        Files.write(
                directory.resolve("tokens.txt"),
                PRINCIPALS.stream()
                        .map(principal ->
                                StaticToken.of(principal, token(principal)).line())
                        .toList());
        letInWithoutProof(false);
    }

    /** The token of {@code principal}. The cell knows those of operator, a-web, a-batch and b-api. */
    public static String token(String principal) {
        return "token-of-" + principal;
    }

    /** Whether replicas that are started from now on have {@code mode: open}. */
    public void letInWithoutProof(boolean open) throws IOException {
        String replicas = IntStream.rangeClosed(1, size)
                .mapToObj(id -> "{id: %d, host: 127.0.0.1, http: %d, bus: %d}"
                        .formatted(id, ports.get(id - 1), ports.get(size + id - 1)))
                .collect(Collectors.joining(", "));
        Files.writeString(config(), """
                cell: test
                replicas: [%s]
                journal: {segmentBytes: 16777216}
                security: {tokens: tokens.txt%s}
                """.formatted(replicas, open ? ", mode: open" : ""));
    }

    /** Adds lines to the configuration of the replicas that are started from now on. */
    public void configure(String lines) throws IOException {
        Files.writeString(config(), lines, StandardOpenOption.APPEND);
    }

    private Path config() {
        return directory.resolve("cell.yaml");
    }

    private Path data(int id) {
        return directory.resolve("data-" + id);
    }

    /** The URL of a replica. */
    public String url(int id) {
        return "http://127.0.0.1:" + ports.get(id - 1);
    }

    /** The URLs of all replicas. */
    public String[] urls() {
        return IntStream.rangeClosed(1, size).mapToObj(this::url).toArray(String[]::new);
    }

    /** The environment of a {@code lockctl} of {@code principal}. */
    public Map<String, String> environment(String principal) {
        return Map.of("LOCKSERVICE_CELL", String.join(",", urls()), "LOCKSERVICE_BEARER_TOKEN", token(principal));
    }

    /** Starts replicas in this process, and waits until they are ready. */
    public void start(int... ids) {
        IntStream.of(ids)
                .mapToObj(
                        id -> ReplicaServer.start(ConfigFile.read(config()), id, data(id), Throwable::printStackTrace))
                .toList()
                .forEach(starting -> {
                    ReplicaServer replica = BoundedWaits.await(starting, "starting a replica");
                    running.put(replica.id(), replica);
                });
        BoundedWaits.until(
                () -> running.values().stream().allMatch(each -> each.status().ready()) ? running : null,
                "waiting until the replicas are ready");
    }

    /** Starts a replica with a file of tokens of its own, which lacks one principal. */
    public void startWithoutTokenOf(String principal, int id) throws IOException {
        List<String> lines = Files.readAllLines(directory.resolve("tokens.txt"));
        lines.removeIf(line -> line.startsWith(principal + " "));
        Files.write(directory.resolve("fewer.txt"), lines);
        Files.writeString(config(), Files.readString(config()).replace("tokens.txt", "fewer.txt"));
        start(id);
    }

    /** Starts replicas of the previous release, each as a process. They do not answer yet. */
    public void startReleased(int... ids) throws IOException {
        Path server = Path.of("..", "lockservice-server");
        String classPath = String.join(
                File.pathSeparator,
                server.resolve("src/test/resources/version-6.jar").toString(),
                server.resolve("target/released-libraries") + File.separator + "*",
                System.getProperty("java.class.path"));
        for (int id : ids) {
            ProcessBuilder java = new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:TieredStopAtLevel=1",
                    "-cp",
                    classPath,
                    Main.class.getName());
            java.command().addAll(List.of("--config", config().toString(), "--replica", Integer.toString(id)));
            java.command().addAll(List.of("--data", data(id).toString()));
            java.redirectErrorStream(true)
                    .redirectOutput(directory.resolve("replica-" + id + ".log").toFile());
            released.put(id, java.start());
        }
    }

    /** Stops a replica in an orderly way. */
    public void stop(int id) {
        ReplicaServer replica = running.remove(id);
        if (replica != null) {
            BoundedWaits.await(replica.stop(), "stopping a replica");
        }
        Process process = released.remove(id);
        if (process != null) {
            process.destroy();
            process.onExit().join();
        }
    }

    @Override
    public void close() {
        released.values().forEach(process -> process.destroyForcibly().onExit().join());
        running.values().stream()
                .map(ReplicaServer::kill)
                .toList()
                .forEach(killed -> BoundedWaits.await(killed, "killing a replica"));
    }
}
