package io.lockservice.client.soak;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpConnectOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One HTTP connection of a program. It never retries. Confined to the loop of the fleet. */
final class Line {
    private final HttpClientAgent agent;
    private final List<Integer> ports;
    private final Handshakes handshakes;
    private final int stride;
    private int replica;
    private @Nullable HttpClientConnection open;

    Line(HttpClientAgent agent, Handshakes handshakes, List<Integer> ports, int replica) {
        this.agent = agent;
        this.handshakes = handshakes;
        this.ports = ports;
        this.replica = replica;
        this.stride = 1 + replica % 2;
    }

    Future<?> connect() {
        return open == null
                ? ask(new RequestOptions().setMethod(HttpMethod.GET).setURI("/v1/whoami"), "")
                : Future.succeededFuture();
    }

    /** Completes with the body of a successful reply. */
    Future<Buffer> ask(RequestOptions request, String body) {
        return begin(request, body).compose(HttpClientResponse::body);
    }

    /** Completes with the head of a successful reply. */
    Future<HttpClientResponse> begin(RequestOptions request, String body) {
        return connection()
                .compose(connection -> connection.request(request))
                .compose(begun -> body.isEmpty() ? begun.send() : begun.send(body))
                .compose(reply -> reply.statusCode() < 300
                        ? Future.succeededFuture(reply)
                        : reply.body().compose(problem -> Future.failedFuture(problem.toString())));
    }

    private Future<HttpClientConnection> connection() {
        if (open != null) {
            return Future.succeededFuture(open);
        }
        return handshakes
                .inTurn(() -> agent.connect(
                        new HttpConnectOptions().setHost("127.0.0.1").setPort(ports.get(replica % ports.size()))))
                .andThen((connection, failure) -> {
                    if (failure == null) {
                        open = connection;
                        // The requests report the failures of their connection.
                        connection.exceptionHandler(reported -> {});
                        connection.closeHandler(closed -> open = connection.equals(open) ? null : open);
                    }
                });
    }

    /** Sends the next request to another replica. Half of the programs try them in the opposite order. */
    void moveOn() {
        close();
        replica += stride;
    }

    void close() {
        if (open != null) {
            open.close();
            open = null;
        }
    }
}
