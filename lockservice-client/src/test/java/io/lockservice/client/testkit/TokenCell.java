package io.lockservice.client.testkit;

import io.lockservice.api.StaticToken;
import io.lockservice.process.CellProcesses;
import io.lockservice.process.Release;
import io.lockservice.server.ReplicaServer;
import io.lockservice.server.config.ConfigFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** A cell whose callers have tokens, set up with files as an operator does it. No replica runs until it is started. */
public final class TokenCell implements AutoCloseable {
    private static final List<String> PRINCIPALS = List.of("operator", "a-web", "a-batch", "b-api");

    private final Path directory;
    private final int size;
    private final CellProcesses processes;
    private final Map<Integer, ReplicaServer> running = new TreeMap<>();
    private final Set<Integer> released = new TreeSet<>();

    /** A cell of {@code size} replicas, with its files in {@code directory}. */
    public TokenCell(Path directory, int size) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.size = size;
        this.processes = new CellProcesses(directory);
        processes.useRelease(Release.of(6));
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
        processes.members(size);
        configure("journal: {segmentBytes: 16777216}");
        configure("security: {tokens: tokens.txt" + (open ? ", mode: open}" : "}"));
    }

    /** Adds lines to the configuration of the replicas that are started from now on. */
    public void configure(String lines) throws IOException {
        processes.configure(lines);
    }

    /** The URL of a replica. */
    public String url(int id) {
        return processes.uri(id, "").toString();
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
                .mapToObj(id -> ReplicaServer.start(
                        ConfigFile.read(processes.config()), id, processes.data(id), Throwable::printStackTrace))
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
        Files.writeString(
                processes.config(), Files.readString(processes.config()).replace("tokens.txt", "fewer.txt"));
        start(id);
    }

    /** Starts replicas of the previous release, each as a process. They do not answer yet. */
    public void startReleased(int... ids) {
        for (int id : ids) {
            processes.start(id);
            released.add(id);
        }
    }

    /** Stops a replica in an orderly way. */
    public void stop(int id) {
        ReplicaServer replica = running.remove(id);
        if (replica != null) {
            BoundedWaits.await(replica.stop(), "stopping a replica");
        }
        if (released.remove(id)) {
            Process process = processes.process(id);
            process.destroy();
            process.onExit().join();
        }
    }

    @Override
    public void close() {
        processes.killAll();
        running.values().stream()
                .map(ReplicaServer::kill)
                .toList()
                .forEach(killed -> BoundedWaits.await(killed, "killing a replica"));
    }
}
