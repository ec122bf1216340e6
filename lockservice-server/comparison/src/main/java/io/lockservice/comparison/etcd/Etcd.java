package io.lockservice.comparison.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.grpc.netty.GrpcSslContexts;
import io.lockservice.comparison.system.Certificates;
import io.lockservice.comparison.system.Client;
import io.lockservice.comparison.system.Deployment;
import io.lockservice.comparison.system.Endpoints;
import io.lockservice.comparison.system.Fleet;
import io.lockservice.comparison.system.Http;
import io.lockservice.comparison.system.Ports;
import io.lockservice.comparison.system.Programs;
import io.lockservice.comparison.system.SessionGroup;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.vertx.core.Future;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A cluster of etcd. */
public final class Etcd implements Deployment, Endpoints {
    private static final long PAGE_BYTES = 4096;

    /** When a client asks a silent server whether it is alive, the shortest that gRPC allows. Otherwise it stays at a frozen one. */
    private static final Duration SILENCE = Duration.ofSeconds(10);

    private static final Duration ANSWER = Duration.ofSeconds(5);

    /** With TLS, a port that has both HTTP and gRPC serves gRPC through Go's slower HTTP server. Older versions lack this option. */
    private static final String OWN_HTTP_PORT = "--listen-client-http-urls";

    private final Path program;
    private final @Nullable Certificates tls;
    private final List<Integer> clients;
    private final List<Integer> peers;
    private final List<Integer> http;

    /** Where clients complete their calls. Otherwise each would have threads of its own for that. */
    private final ExecutorService callbacks = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("etcd callback").factory());

    /** A cluster of the server {@code program}. */
    public Etcd(Path program, @Nullable Certificates tls) throws IOException, InterruptedException {
        this.tls = tls;
        this.program = program;
        List<Integer> ports = Ports.free(3 * VOTERS);
        clients = ports.subList(0, VOTERS);
        peers = ports.subList(VOTERS, 2 * VOTERS);
        http = tls != null && hasPortForGrpc(program) ? ports.subList(2 * VOTERS, ports.size()) : clients;
    }

    /** Whether this version can give gRPC a port of its own. */
    public static boolean hasPortForGrpc(Path program) throws IOException, InterruptedException {
        return Programs.output(program.toString(), "--help").contains(OWN_HTTP_PORT);
    }

    @Override
    public int servers() {
        return clients.size();
    }

    @Override
    public ProcessBuilder command(int server, Path directory) {
        String client = url(clients, server - 1);
        String peer = url(peers, server - 1);
        ProcessBuilder etcd = new ProcessBuilder(
                program.toString(),
                "--name",
                name(server - 1),
                "--data-dir",
                directory.resolve("data").toString(),
                "--listen-client-urls",
                client,
                "--advertise-client-urls",
                client,
                "--listen-peer-urls",
                peer,
                "--initial-advertise-peer-urls",
                peer,
                "--initial-cluster",
                IntStream.range(0, servers())
                        .mapToObj(i -> name(i) + "=" + url(peers, i))
                        .collect(Collectors.joining(",")),
                // Nothing compacts the history, so large values could exceed the default of 2 GiB.
                "--quota-backend-bytes=" + (8L << 30),
                "--log-level",
                "warn");
        if (!http.equals(clients)) {
            etcd.command().add(OWN_HTTP_PORT + "=" + url(http, server - 1));
        }
        if (tls != null) {
            for (String side : List.of("--", "--peer-")) {
                etcd.command()
                        .addAll(List.of(
                                side + "cert-file=" + tls.certificate(Certificates.server(server)),
                                side + "key-file=" + tls.key(Certificates.server(server)),
                                side + "trusted-ca-file=" + tls.authority(),
                                side + "client-cert-auth"));
            }
        }
        return etcd;
    }

    /** The ports of the JSON gateway. */
    public List<Integer> httpPorts() {
        return http;
    }

    @Override
    public List<String> urls() {
        return IntStream.range(0, servers()).mapToObj(i -> url(clients, i)).toList();
    }

    /** etcd takes the name of a user from the certificate. The permission covers the keys from "/" to "0", in Base64. */
    @Override
    public void grantAccess() throws IOException {
        for (String name : List.of("root", Certificates.APPLICATION)) {
            auth("user/add", "{\"name\":\"%s\",\"options\":{\"no_password\":true}}".formatted(name));
            auth("role/add", "{\"name\":\"%s\"}".formatted(name));
            auth(
                    "role/grant",
                    "{\"name\":\"%s\",\"perm\":{\"permType\":\"READWRITE\",\"key\":\"Lw==\",\"range_end\":\"MA==\"}}"
                            .formatted(name));
            auth("user/grant", "{\"user\":\"%1$s\",\"role\":\"%1$s\"}".formatted(name));
        }
        auth("enable", "{}");
    }

    private void auth(String request, String json) throws IOException {
        if (Http.post(url(http, 0) + "/v3/auth/" + request, json).isMissingNode()) {
            throw new IOException("etcd has not accepted " + request + " with " + json);
        }
    }

    private static String name(int index) {
        return "server-" + (index + 1);
    }

    private String scheme() {
        return tls == null ? "http://" : "https://";
    }

    private String url(List<Integer> ports, int index) {
        return scheme() + "127.0.0.1:" + ports.get(index);
    }

    @Override
    public boolean isReady(int server) {
        return Http.get(url(http, server - 1) + "/health").path("health").asBoolean();
    }

    @Override
    public boolean isLeader(int server) {
        JsonNode status = status(server);
        return status.hasNonNull("leader")
                && status.path("leader").equals(status.path("header").path("member_id"));
    }

    @Override
    public long term(int leader) {
        return status(leader).path("raftTerm").asLong();
    }

    private JsonNode status(int server) {
        return Http.post(url(http, server - 1) + "/v3/maintenance/status", "{}");
    }

    /** What the process has in main memory, because Go does not tell what is garbage. */
    @Override
    public long memoryBytes(ProcessHandle server) throws IOException {
        return Long.parseLong(Files.readString(Path.of("/proc", Long.toString(server.pid()), "statm"))
                        .split(" ", -1)[1])
                * PAGE_BYTES;
    }

    @Override
    public boolean isMemoryExact() {
        return false;
    }

    @Override
    public Client connect(int number) throws ExecutionException, InterruptedException {
        return new EtcdClient(builder(clients, number).build());
    }

    @Override
    public Client connectTo(int server, int number) throws ExecutionException, InterruptedException {
        return new EtcdClient(builder(List.of(clients.get(server - 1)), number).build());
    }

    @Override
    public SessionGroup openSessions(int count, Duration lease) throws ExecutionException, InterruptedException {
        // jetcd also gives up a lease if the first answer takes longer than its timeout for keep-alives.
        return Leases.open(
                number -> builder(clients, number).keepaliveTimeout(lease).build(), count, lease);
    }

    @Override
    public @Nullable Certificates tls() {
        return tls;
    }

    @Override
    public Future<?> join(Fleet fleet, int server) {
        return fleet.call(
                clients.get(server - 1),
                "/etcdserverpb.Lease/LeaseGrant",
                LeaseGrantRequest.newBuilder()
                        .setTTL(Fleet.LEASE.toSeconds())
                        .build()
                        .toByteArray());
    }

    private ClientBuilder builder(List<Integer> ports, int number) {
        URI[] urls = Ports.addresses(ports, number).stream()
                .map(each -> URI.create(scheme() + each))
                .toArray(URI[]::new);
        ClientBuilder builder = io.etcd.jetcd.Client.builder()
                .endpoints(urls)
                .executorService(callbacks)
                .keepaliveTime(SILENCE)
                .keepaliveTimeout(ANSWER)
                .keepaliveWithoutCalls(false);
        return tls == null ? builder : builder.authority("localhost").sslContext(context(tls));
    }

    /** With Java's own TLS, as the clients of the other systems. */
    private static SslContext context(Certificates tls) {
        try {
            return GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                    .trustManager(tls.authority().toFile())
                    .keyManager(
                            tls.certificate(Certificates.CLIENT).toFile(),
                            tls.key(Certificates.CLIENT).toFile())
                    .build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
