package io.lockservice.client.survival;

import static io.lockservice.process.Waiting.result;

import io.lockservice.client.ClientOptions;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.PoolOptions;
import java.net.URI;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** An HTTP proxy in front of a replica. It forwards everything except what the test lets it refuse or cut. */
final class Ingress implements AutoCloseable {
    private static final int MANY = 100;

    private final Vertx vertx = Vertx.vertx();
    private final URI replica;
    private final HttpClient client;
    private final HttpServer server;
    private final BlockingQueue<String> forwarded = new LinkedBlockingQueue<>();
    private volatile Refusal refusal = new Refusal("", 0, 0);
    private volatile @Nullable Limit limit;

    private record Limit(long timeoutMs, boolean isAnnounced) {}

    private record Refusal(String path, int status, int times) {
        boolean isOf(HttpServerRequest request) {
            return times > 0 && request.path().startsWith(path);
        }

        Refusal once() {
            return new Refusal(path, status, times - 1);
        }
    }

    Ingress(String replicaUrl) {
        replica = URI.create(replicaUrl);
        client = vertx.httpClientBuilder()
                .with(new PoolOptions().setHttp1MaxSize(MANY))
                .build();
        server = result(vertx.createHttpServer().requestHandler(this::handle).listen(0, "127.0.0.1"));
    }

    String url() {
        return "http://127.0.0.1:" + server.actualPort();
    }

    /** Options of a client that always goes this way. */
    ClientOptions clientOptions() {
        return ClientOptions.of(url()).followLeader(false).channel(false);
    }

    /** Answers the next {@code times} requests to paths with this prefix with this status and an HTML page. */
    void refuse(String path, int status, int times) {
        refusal = new Refusal(path, status, times);
    }

    /** Whether all was refused that was to be. */
    boolean hasRefused() {
        return refusal.times() == 0;
    }

    /**
     * Behaves like Envoy without settings, whose timeout is 15 s: a response that is not complete by then is cut off, or
     * replaced by 504 if it has not begun. Upgrades to WebSocket are refused.
     *
     * @param isAnnounced whether the replica is told the timeout, as Envoy does unless {@code suppress_envoy_headers} is set
     */
    void limitResponses(long timeoutMs, boolean isAnnounced) {
        limit = new Limit(timeoutMs, isAnnounced);
    }

    /** Waits until one more request to a path with this prefix has been forwarded. */
    void awaitForwarded(String path) throws InterruptedException {
        while (!forwarded.take().startsWith(path)) {}
    }

    private void handle(HttpServerRequest request) {
        Refusal now = refusal;
        if (now.isOf(request)) {
            refusal = now.once();
            request.response().setStatusCode(now.status()).end("<html>Slow down</html>");
            return;
        }
        Limit route = limit;
        if (route != null && request.headers().contains("Upgrade")) {
            request.response().setStatusCode(403).end();
            return;
        }
        request.pause();
        client.request(request.method(), replica.getPort(), replica.getHost(), request.uri())
                .compose(passed -> {
                    passed.headers().setAll(request.headers());
                    if (route != null) {
                        limit(request, passed, route);
                    }
                    forwarded.add(request.path());
                    return passed.send(request);
                })
                .compose(answer -> {
                    request.response()
                            .setStatusCode(answer.statusCode())
                            .headers()
                            .setAll(answer.headers());
                    return request.response().send(answer);
                })
                .onFailure(broken -> {
                    if (!request.response().ended()) {
                        request.connection().close();
                    }
                });
    }

    private void limit(HttpServerRequest request, HttpClientRequest passed, Limit route) {
        if (route.isAnnounced()) {
            passed.putHeader("X-Envoy-Expected-Rq-Timeout-Ms", Long.toString(route.timeoutMs()));
        }
        vertx.setTimer(route.timeoutMs(), late -> {
            HttpServerResponse response = request.response();
            if (response.ended() || response.closed()) {
                return;
            }
            if (response.headWritten()) {
                request.connection().close();
            } else {
                response.setStatusCode(504)
                        .putHeader("Content-Type", "text/plain")
                        .end("upstream request timeout");
            }
            passed.reset();
        });
    }

    @Override
    public void close() {
        result(vertx.close());
    }
}
