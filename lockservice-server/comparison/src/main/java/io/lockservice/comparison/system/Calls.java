package io.lockservice.comparison.system;

import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** HTTP requests to servers on loopback. A reply with an error fails its future. */
public final class Calls {
    private final HttpClient http;

    /** A request with a body. */
    public record Json(String path, Map<String, String> headers, JsonObject body) {}

    /** A reply without an error. */
    public record Reply(MultiMap headers, Buffer body) {}

    /** Without {@code keepsConnections}, each request has a connection of its own. */
    public Calls(Vertx vertx, boolean keepsConnections) {
        http = vertx.createHttpClient(
                new HttpClientOptions().setKeepAlive(keepsConnections), new PoolOptions().setHttp1MaxSize(64));
    }

    /** Sends a GET. */
    public Future<Reply> get(int port, String path) {
        return send(HttpMethod.GET, port, path);
    }

    /** Sends a request without a body. */
    public Future<Reply> send(HttpMethod method, int port, String path) {
        return http.request(method, port, "127.0.0.1", path)
                .compose(request -> request.send().compose(Calls::read));
    }

    /** Sends a request with a body. */
    public Future<Reply> send(HttpMethod method, int port, Json json) {
        return http.request(method, port, "127.0.0.1", json.path()).compose((HttpClientRequest request) -> {
            json.headers().forEach(request::putHeader);
            return request.putHeader("Content-Type", "application/json")
                    .send(json.body().toBuffer())
                    .compose(Calls::read);
        });
    }

    private static Future<Reply> read(HttpClientResponse response) {
        return response.body()
                .compose(body -> response.statusCode() / 100 == 2
                        ? Future.succeededFuture(new Reply(response.headers(), body))
                        : Future.failedFuture(new IOException("HTTP " + response.statusCode() + ": " + body)));
    }

    /** Runs {@code call} with 0, 1, 2 and so on while {@code goesOn}, {@code clients} at a time. Returns how many calls there were. */
    public static int repeat(int clients, IntPredicate goesOn, IntFunction<Future<?>> call) {
        AtomicInteger next = new AtomicInteger();
        Future.all(IntStream.range(0, clients)
                        .mapToObj(_ -> {
                            Promise<Void> over = Promise.promise();
                            repeat(next, goesOn, call, over);
                            return over.future();
                        })
                        .toList())
                .await();
        return next.get() - clients;
    }

    private static void repeat(
            AtomicInteger next, IntPredicate goesOn, IntFunction<Future<?>> call, Promise<Void> over) {
        int number = next.getAndIncrement();
        if (goesOn.test(number)) {
            call.apply(number).onSuccess(_ -> repeat(next, goesOn, call, over)).onFailure(over::fail);
        } else {
            over.complete();
        }
    }
}
