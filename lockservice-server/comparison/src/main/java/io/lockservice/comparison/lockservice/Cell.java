package io.lockservice.comparison.lockservice;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.comparison.system.Certificates;
import io.lockservice.comparison.system.Client;
import io.lockservice.comparison.system.Deployment;
import io.lockservice.comparison.system.Endpoints;
import io.lockservice.comparison.system.Fleet;
import io.lockservice.comparison.system.Http;
import io.lockservice.comparison.system.Java;
import io.lockservice.comparison.system.Ports;
import io.lockservice.comparison.system.SessionGroup;
import io.lockservice.comparison.system.Waiting;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A cell of lockservice. */
public final class Cell implements Deployment, Endpoints {
    /** Hundreds of clients that connect at once to servers that have just started need more than the usual ten seconds. */
    private static final long PATIENCE_MS = 60_000;

    /** A replica has noticed by then that it rests, and has begun a checkpoint if one is due. */
    private static final long NOTICES_REST_MS = 2_200;

    private static final String UNFINISHED_CHECKPOINT = "data/checkpoints/checkpoint.new";

    private final Path home;
    private final List<Integer> http;
    private final List<Integer> bus;
    private final List<Integer> extra;
    private final Use use;
    private final @Nullable Certificates tls;

    /** All clients share the threads of one Vert.x, as those of one program do. */
    private final Vertx vertx = Vertx.vertx(new VertxOptions().setPreferNativeTransport(true));

    /**
     * One for each event loop. A client stays on the loop that connects it, and a loop with more clients than the others would be
     * the limit.
     */
    private final List<Context> loops = new ArrayList<>();

    /** What a cell is measured as. */
    public enum Use {
        /** It has only the HTTP API. */
        PLAIN,
        /** The same, with BoringSSL for its TLS. */
        BORINGSSL,
        /** It also answers by DNS, and checks instances on loopback. */
        REGISTRY,
        /** It also serves ZooKeeper's clients. */
        ZOOKEEPER
    }

    /** A cell of the server in {@code home}, where {@link Distribution} has put it. */
    public Cell(Path home, int replicas, Use use, @Nullable Certificates tls) {
        this.tls = tls;
        this.use = use;
        this.home = home;
        List<Integer> ports = Ports.free(3 * replicas);
        extra = ports.subList(2 * replicas, ports.size());
        http = ports.subList(0, replicas);
        bus = ports.subList(replicas, 2 * replicas);
        for (int i = 0; i < VertxOptions.DEFAULT_EVENT_LOOP_POOL_SIZE; i++) {
            vertx.deployVerticle(context -> Future.succeededFuture(loops.add(context)))
                    .await();
        }
    }

    @Override
    public int servers() {
        return http.size();
    }

    @Override
    public ProcessBuilder command(int server, Path directory) throws IOException {
        Path config = directory.resolve("cell.yaml");
        Files.writeString(config, config() + tlsConfig(server));
        return Distribution.script(
                home,
                "lockservice-server",
                "--config",
                config.toString(),
                "--replica",
                Integer.toString(server),
                "--data",
                directory.resolve("data").toString());
    }

    /** The defaults, apart from a limit that many sessions would reach. */
    private String config() {
        return IntStream.range(0, servers())
                .mapToObj(i -> "  - {id: %d, host: 127.0.0.1, bus: %d, http: %d%s%s}\n"
                        .formatted(i + 1, bus.get(i), http.get(i), extraPort(i), i < VOTERS ? "" : ", observer: true"))
                .collect(Collectors.joining(
                        "",
                        "cell: local\ncalls: {maxOpen: 1000000}\nreplicas:\n",
                        use == Use.REGISTRY ? "checks: {allowedNetworks: [127.0.0.0/8]}\n" : ""));
    }

    private String tlsConfig(int server) {
        String name = Certificates.server(server);
        return tls == null
                ? ""
                : "tls: {http: true, engine: %s, certificate: '%s', key: '%s', authority: '%s'}\n"
                        .formatted(
                                use == Use.BORINGSSL ? "boringssl" : "jdk",
                                tls.certificate(name),
                                tls.key(name),
                                tls.authority());
    }

    private String extraPort(int index) {
        return switch (use) {
            case PLAIN, BORINGSSL -> "";
            case REGISTRY -> ", dns: " + extra.get(index);
            case ZOOKEEPER -> ", zookeeper: " + extra.get(index);
        };
    }

    /** The HTTP ports of the replicas. */
    public List<Integer> httpPorts() {
        return http;
    }

    @Override
    public List<String> urls() {
        return IntStream.range(0, servers()).mapToObj(this::url).toList();
    }

    @Override
    public void grantAccess() throws IOException, InterruptedException {
        Certificates files = Objects.requireNonNull(tls);
        for (String directory : List.of("/ls/local/languages", "/ls/local/services")) {
            ProcessBuilder lockctl = new ProcessBuilder(
                    Java.program("java"),
                    "-jar",
                    home.resolve("lib/lockctl.jar").toString(),
                    "--cell=" + url(0),
                    "--timeout=60",
                    "--authority=" + files.authority(),
                    "--certificate=" + files.certificate(Certificates.CLIENT),
                    "acl",
                    "grant",
                    Certificates.APPLICATION,
                    "read,write",
                    directory);
            if (lockctl.redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .redirectError(ProcessBuilder.Redirect.INHERIT)
                            .start()
                            .waitFor()
                    != 0) {
                throw new IOException("lockctl has not granted access to " + directory + ". The lines above say why");
            }
        }
    }

    /** Their ports for DNS or for ZooKeeper's clients, according to the cell's {@link Use}. */
    public List<Integer> extraPorts() {
        return extra;
    }

    @Override
    public boolean isReady(int server) {
        return health(server).path("ready").asBoolean();
    }

    @Override
    public boolean isLeader(int server) {
        return health(server).path("role").asText().equals("leader");
    }

    /** A replica answers clients before it has its vote, but only replicas with a vote count as spare ones. */
    @Override
    public boolean isComplete() {
        return Deployment.super.isComplete()
                && Http.get(url(0) + "/v1/cell").path("faultTolerance").asInt() == VOTERS / 2;
    }

    @Override
    public long memoryBytes(ProcessHandle server) throws IOException {
        return Java.liveHeapBytes(server);
    }

    private JsonNode health(int server) {
        return Http.get(url(server - 1) + "/health/ready");
    }

    @Override
    public Client connect(int number) {
        return CellClient.withSession(client(number), number);
    }

    /** The client has all addresses, and the setting that {@code discoverReplicas(false)} stands for. */
    @Override
    public Client connectTo(int server, int number) {
        return CellClient.withSession(client(number, options(server - 1).followLeader(false)), number);
    }

    @Override
    public void awaitPostponedWork(List<Path> directories) throws InterruptedException {
        Thread.sleep(NOTICES_REST_MS);
        Waiting.until(
                () -> directories.stream().noneMatch(each -> Files.exists(each.resolve(UNFINISHED_CHECKPOINT))),
                Duration.ofMillis(PATIENCE_MS));
    }

    @Override
    public Client connectCandidate(int number) {
        return CellClient.candidate(client(number));
    }

    @Override
    public SessionGroup openSessions(int count, Duration lease) throws ExecutionException, InterruptedException {
        return CellSessions.open(this::client, count, lease);
    }

    @Override
    public @Nullable Certificates tls() {
        return tls;
    }

    /** The requests to the rivals have no deadline. So this one has the longest that a cell allows, instead of 5 s. */
    @Override
    public Future<?> join(Fleet fleet, int server) {
        return fleet.postJson(
                http.get(server - 1),
                "/v1/sessions",
                Map.of("Lockservice-Timeout-Ms", Long.toString(PATIENCE_MS)),
                "{\"client\":\"fleet\",\"leaseMs\":" + Fleet.LEASE.toMillis() + "}");
    }

    @Override
    public long term(int leader) {
        return Http.get(url(leader - 1) + "/v1/cell").path("epoch").asLong();
    }

    @Override
    public Duration loopCpu(ProcessHandle server) throws IOException {
        return LoopTime.of(Path.of("/proc", Long.toString(server.pid()), "task"));
    }

    private ClientOptions options(int first) {
        String[] urls =
                Ports.addresses(http, first).stream().map(scheme()::concat).toArray(String[]::new);
        ClientOptions options = ClientOptions.of(urls).vertx(vertx).operationTimeoutMs(PATIENCE_MS);
        if (tls != null) {
            options.authority(tls.authority())
                    .certificate(tls.certificate(Certificates.CLIENT), tls.key(Certificates.CLIENT));
        }
        return options;
    }

    private LockServiceClient client(int number) {
        return client(number, options(number));
    }

    private LockServiceClient client(int number, ClientOptions options) {
        Context loop = loops.get(number % loops.size());
        return CompletableFuture.supplyAsync(
                        () -> LockServiceClient.connect(options), task -> loop.runOnContext(_ -> task.run()))
                .join();
    }

    private String scheme() {
        return tls == null ? "http://" : "https://";
    }

    private String url(int index) {
        return scheme() + "127.0.0.1:" + http.get(index);
    }
}
