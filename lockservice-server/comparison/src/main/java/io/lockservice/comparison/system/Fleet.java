package io.lockservice.comparison.system;

import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpConnectOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.ClientOptionsBase;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.OpenSSLEngineOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Thousands of clients on one thread, each with its own connection. The systems' libraries would take more CPU time than the servers.
 * So these clients send prepared bytes, use BoringSSL, and do not check who has signed a server's certificate.
 */
public final class Fleet implements AutoCloseable {
    /** The lease of their sessions. It outlasts a measurement, so they need no keep-alives. */
    public static final Duration LEASE = Duration.ofMinutes(10);

    private static final String HOST = "127.0.0.1";
    private static final long PAUSE_MS = 1_000;

    private final Vertx vertx =
            Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setPreferNativeTransport(true));
    private final Map<String, Integer> failures = new ConcurrentHashMap<>();
    private final NetClient net;
    private final HttpClientAgent http;
    private final HttpClientAgent grpc;

    /** Connects nobody yet. Without certificates the clients use no TLS. */
    public Fleet(@Nullable Certificates tls) {
        net = vertx.createNetClient(netOptions(tls));
        http = vertx.createHttpClient(secured(new HttpClientOptions().setVerifyHost(false), tls));
        grpc = vertx.createHttpClient(secured(
                new HttpClientOptions()
                        .setVerifyHost(false)
                        .setProtocolVersion(HttpVersion.HTTP_2)
                        .setHttp2ClearTextUpgrade(false)
                        .setUseAlpn(true),
                tls));
    }

    /** The options of such a client's socket. */
    public static NetClientOptions netOptions(@Nullable Certificates tls) {
        return secured(new NetClientOptions().setHostnameVerificationAlgorithm(""), tls);
    }

    private static <T extends ClientOptionsBase> T secured(T options, @Nullable Certificates tls) {
        // No client gives up by itself, so only a server can make an attempt fail.
        options.setConnectTimeout(Math.toIntExact(LEASE.toMillis()));
        if (tls != null) {
            options.setTrustAll(true)
                    .setSsl(true)
                    .setSslEngineOptions(new OpenSSLEngineOptions())
                    .setKeyCertOptions(tls.ofClient().options().getKeyCertOptions())
                    .setSslHandshakeTimeout(LEASE.toSeconds());
        }
        return options;
    }

    /** Connects a client. If its connection fails, it pauses and tries the next server. */
    public Future<?> join(Deployment deployment, int number) {
        return deployment
                .join(this, number % deployment.servers() + 1)
                .mapEmpty()
                .recover(failure -> pause(failure.toString())
                        .compose(_ -> join(deployment, number + 1).mapEmpty()));
    }

    /** How often a client had to try again, for each reason. */
    public Map<String, Integer> failures() {
        return Map.copyOf(failures);
    }

    private Future<Void> pause(String reason) {
        failures.merge(reason, 1, Integer::sum);
        return vertx.timer(PAUSE_MS);
    }

    /** Sends bytes on a new connection. Succeeds when the answer begins. */
    public Future<?> send(int port, Buffer message) {
        return net.connect(port, HOST)
                .compose(socket -> Future.<Buffer>future(answer -> {
                    socket.handler(answer::tryComplete)
                            .exceptionHandler(answer::tryFail)
                            .closeHandler(_ -> answer.tryFail("the server has closed the connection"));
                    socket.write(message).onFailure(answer::tryFail);
                }));
    }

    /** Posts JSON on a new connection, until the server accepts it. */
    public Future<?> postJson(int port, String path, Map<String, String> headers, String json) {
        Map<String, String> all = new HashMap<>(headers);
        all.put("content-type", "application/json");
        return connect(http, port).compose(to -> post(to, path, all, Buffer.buffer(json)));
    }

    /** The same for a call of gRPC. */
    public Future<?> call(int port, String path, byte[] message) {
        Buffer uncompressed =
                Buffer.buffer().appendByte((byte) 0).appendInt(message.length).appendBytes(message);
        return connect(grpc, port)
                .compose(to -> post(to, path, Map.of("content-type", "application/grpc"), uncompressed));
    }

    private static Future<HttpClientConnection> connect(HttpClientAgent client, int port) {
        return client.connect(new HttpConnectOptions().setHost(HOST).setPort(port));
    }

    /** A call of gRPC that fails has the status 200, but no body. */
    private Future<Void> post(HttpClientConnection to, String path, Map<String, String> headers, Buffer body) {
        return to.request(new RequestOptions()
                        .setMethod(HttpMethod.POST)
                        .setURI(path)
                        .setHeaders(MultiMap.caseInsensitiveMultiMap().addAll(headers)))
                .compose(request -> request.send(body)
                        .compose(response -> response.body()
                                .compose(answer -> response.statusCode() / 100 == 2 && answer.length() > 0
                                        ? Future.<Void>succeededFuture()
                                        : pause("refused with status " + response.statusCode())
                                                .compose(_ -> post(to, path, headers, body)))));
    }

    @Override
    public void close() {
        vertx.close().await();
    }
}
