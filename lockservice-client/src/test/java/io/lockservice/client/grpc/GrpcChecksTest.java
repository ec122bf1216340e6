package io.lockservice.client.grpc;

import static io.lockservice.process.Waiting.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.lockservice.client.certs.CertificateDirectory;
import io.lockservice.client.certs.Subject;
import io.lockservice.client.testkit.LockServiceCell;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cell checks real gRPC servers. The messages are the bytes that {@code grpc/health/v1/health.proto} gives. */
@Tag("long")
final class GrpcChecksTest {
    private static final String LONG_NAME = "s".repeat(200);
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("x-token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Map<String, String> REPLIES = Map.of(
            "0a00",
            "0801",
            "0ac801" + hex(LONG_NAME),
            "0801",
            "0a07" + hex("stopped"),
            "0802",
            "0a07" + hex("unknown"),
            "");

    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<String, String> expected = new TreeMap<>();
    private String service = "";

    @Test
    void aServerIsUpWhileItIsServing(@TempDir Path directory) throws Exception {
        CertificateDirectory certs = new CertificateDirectory(directory, Clock.systemUTC(), Duration.ofDays(1));
        certs.add(List.of(Subject.client("web")));
        Server plain = builder().addService(health()).build().start();
        Server bare = builder().build().start();
        Server tls = builder()
                .addService(health())
                .useTransportSecurity(
                        certs.certificate("web").toFile(), certs.key("web").toFile())
                .build()
                .start();
        try (LockServiceCell cell = LockServiceCell.builder().replicas(1).start()) {
            service = cell.urls()[0] + "/v1/services/web";
            register("whole", plain, "grpc", "", "t", "up");
            register("named", plain, "grpc", LONG_NAME, "t", "up");
            register("tls", tls, "grpcs", "", "t", "up");
            register("stopped", tls, "grpcs", "stopped", "t", "the check got NOT_SERVING");
            register("unknown", plain, "grpc", "unknown", "t", "the check got a health status other than SERVING");
            register(
                    "other",
                    plain,
                    "grpc",
                    "other",
                    "t",
                    "the check got gRPC status 5: the server does not know this service");
            register(
                    "token",
                    plain,
                    "grpc",
                    "",
                    "wrong",
                    "the check got gRPC status 16: the server rejects the check's credentials");
            register("bare", bare, "grpc", "", "t", "the check got gRPC status 12: the server has no health service");
            register("no-tls", plain, "grpcs", "", "t", "the TLS handshake of the check failed");
            register("only-tls", tls, "grpc", "", "t", "the connection of the check failed, or the reply was not gRPC");
            until("all are checked", () -> !found().containsValue("not checked yet"));
            assertEquals(expected, found());
        } finally {
            for (Server each : List.of(plain, bare, tls)) {
                each.shutdownNow().awaitTermination();
            }
        }
    }

    private void register(String id, Server server, String kind, String name, String token, String outcome)
            throws Exception {
        JsonObject headers = JsonObject.of("Host", "web.test", "X-Token", token);
        JsonObject check = JsonObject.of(kind, name, "timeoutMs", 30_000, "headers", headers);
        String body = JsonObject.of("address", "127.0.0.1", "port", server.getPort(), "check", check)
                .encode();
        send(HttpRequest.newBuilder(URI.create(service + "/" + id))
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(body)));
        expected.put(id, outcome);
    }

    private Map<String, String> found() throws Exception {
        Map<String, String> found = new TreeMap<>();
        for (Object each : send(HttpRequest.newBuilder(URI.create(service + "?status=any")))
                .getJsonArray("instances")) {
            JsonObject instance = (JsonObject) each;
            found.put(instance.getString("id"), instance.getString("reason", instance.getString("status")));
        }
        return found;
    }

    private JsonObject send(HttpRequest.Builder request) throws Exception {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertEquals(2, response.statusCode() / 100, response.body());
        return new JsonObject(response.body());
    }

    private static NettyServerBuilder builder() {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    private static ServerServiceDefinition health() {
        MethodDescriptor<String, String> method = MethodDescriptor.newBuilder(new Hex(), new Hex())
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("grpc.health.v1.Health/Check")
                .build();
        return ServerServiceDefinition.builder("grpc.health.v1.Health")
                .addMethod(method, (call, headers) -> {
                    call.request(1);
                    boolean isKnown = "t".equals(headers.get(TOKEN)) && "web.test".equals(call.getAuthority());
                    return new ServerCall.Listener<String>() {
                        @Override
                        public void onMessage(String request) {
                            String reply = REPLIES.get(request);
                            if (!isKnown || reply == null) {
                                call.close(isKnown ? Status.NOT_FOUND : Status.UNAUTHENTICATED, new Metadata());
                                return;
                            }
                            call.sendHeaders(new Metadata());
                            call.sendMessage(reply);
                            call.close(Status.OK, new Metadata());
                        }
                    };
                })
                .build();
    }

    private static String hex(String text) {
        return HexFormat.of().formatHex(text.getBytes(UTF_8));
    }

    private static final class Hex implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String value) {
            return new ByteArrayInputStream(HexFormat.of().parseHex(value));
        }

        @Override
        public String parse(InputStream stream) {
            try {
                return HexFormat.of().formatHex(stream.readAllBytes());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
