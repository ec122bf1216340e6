package io.lockservice.server;

import io.lockservice.derived.DerivedState;
import io.lockservice.derived.ReplicaProbe;
import io.lockservice.process.Backoff;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.config.ConfigFile;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The replicas of one cell in this process. Each can be started and stopped alone. */
final class LocalReplicas implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Path directory;
    private final String replicas;
    private CellConfig config;
    private final Map<Integer, ReplicaServer> running = new TreeMap<>();

    /** The epoch in which each running replica was last checked. The first start of a replica needs no check. */
    private final Map<Integer, Long> checkedEpochs = new TreeMap<>();

    private @Nullable String checkToken;
    private final HttpClient http = HttpClient.newHttpClient();
    private CompletableFuture<Throwable> stopped = new CompletableFuture<>();

    /** A cell of {@code count} replicas; {@code settings} are lines of its configuration file. */
    LocalReplicas(Path directory, int count, String settings) throws IOException {
        this.directory = directory;
        List<Integer> ports = FreePorts.take(2 * count);
        StringBuilder yaml = new StringBuilder("cell: test\nreplicas:\n");
        for (int id = 1; id <= count; id++) {
            yaml.append("  - {id: ")
                    .append(id)
                    .append(", host: 127.0.0.1, bus: ")
                    .append(ports.get(id - 1));
            yaml.append(", http: ").append(ports.get(count + id - 1)).append("}\n");
        }
        replicas = yaml.toString();
        config = read(settings);
    }

    private CellConfig read(String settings) throws IOException {
        return ConfigFile.read(Files.writeString(directory.resolve("cell.yaml"), replicas + settings));
    }

    /** Sets other {@code settings} for replicas that are started from now on. */
    void configure(String settings) throws IOException {
        config = read(settings);
    }

    Path data(int id) {
        return directory.resolve("data-" + id);
    }

    CellConfig config() {
        return config;
    }

    /** Starts replicas at the same time, and returns once they run. They may not serve yet. */
    void start(int... ids) throws Exception {
        stopped = new CompletableFuture<>();
        Map<Integer, CompletableFuture<ReplicaServer>> starting = new TreeMap<>();
        for (int id : ids) {
            starting.put(
                    id,
                    ReplicaServer.start(config, id, data(id), stopped()::complete)
                            .toCompletionStage()
                            .toCompletableFuture());
        }
        for (Map.Entry<Integer, CompletableFuture<ReplicaServer>> each : starting.entrySet()) {
            if (running.put(each.getKey(), each.getValue().get(PATIENCE.toSeconds(), TimeUnit.SECONDS)) != null) {
                // It was killed.
                checkedEpochs.put(each.getKey(), 0L);
            }
        }
    }

    /** Starts a replica with the configuration {@code own}. */
    void start(CellConfig own, int id, boolean joins) throws Exception {
        ReplicaServer server = ReplicaServer.start(own, id, joins, data(id), stopped()::complete)
                .toCompletionStage()
                .toCompletableFuture()
                .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        running.put(id, server);
    }

    /** Completes with the reason once a replica of the last start stops by itself. */
    CompletableFuture<Throwable> stopped() {
        return stopped;
    }

    void stop(int... ids) throws Exception {
        for (int id : ids) {
            checkedEpochs.put(id, 0L);
            ReplicaServer server = running.remove(id);
            if (server != null) {
                server.stop().toCompletionStage().toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            }
        }
    }

    /** The answer of one replica to a request. {@code headers} are names and values in turn. */
    HttpResponse<String> send(int id, String method, String path, String body, String... headers) throws Exception {
        String url = java.util.Objects.requireNonNull(running.get(id)).url();
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(PATIENCE)
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    ReplicaServer replica(int id) {
        return java.util.Objects.requireNonNull(running.get(id));
    }

    /** Waits until a replica can serve. */
    void awaitReady(int... ids) {
        for (int id : ids) {
            await("replica " + id + " is ready", () -> replica(id).status().ready());
        }
        checkDerivedState();
    }

    /** Lets a replica read its certificates and tokens again. */
    void reload(int id) {
        replica(id).reload();
        checkedEpochs.put(id, 0L);
        checkDerivedState();
    }

    /** The token with which {@link DerivedState} asks from now on. */
    void checkWith(String token) {
        checkToken = token;
    }

    /** Checks the ready replicas that have restarted, reloaded or got another leader. The checker has no certificate for HTTPS. */
    private void checkDerivedState() {
        running.forEach((id, replica) -> {
            long epoch = replica.status().epoch();
            if (replica.status().ready()
                    && replica.url().startsWith("http:")
                    && epoch != checkedEpochs.getOrDefault(id, 1L)) {
                checkedEpochs.put(id, epoch);
                DerivedState.check(new ReplicaProbe(replica.url(), replica.dnsPort(), checkToken));
            }
        });
    }

    /** Waits until a condition holds that other threads change. */
    static void await(String what, BooleanSupplier isSo) {
        long endNanos = System.nanoTime() + PATIENCE.toNanos();
        Backoff backoff = new Backoff();
        while (!isSo.getAsBoolean()) {
            if (System.nanoTime() - endNanos > 0) {
                throw new AssertionError("not within " + PATIENCE + ": " + what);
            }
            backoff.pause();
        }
    }

    @Override
    public void close() {
        try {
            checkDerivedState();
        } finally {
            stopAll();
        }
    }

    private void stopAll() {
        try {
            stop(running.keySet().stream().mapToInt(Integer::intValue).toArray());
        } catch (Exception failed) {
            throw new AssertionError(failed);
        }
    }
}
