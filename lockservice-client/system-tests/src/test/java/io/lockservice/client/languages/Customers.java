package io.lockservice.client.languages;

import static io.lockservice.process.Waiting.result;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends requests to one server, each once and with a path of its own. Thread-safe. */
final class Customers implements AutoCloseable {
    private static final int NO_ANSWER = 0;
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final String url;
    private final AtomicInteger sent = new AtomicInteger();
    private final Map<String, Integer> statuses = new ConcurrentHashMap<>();
    private final List<CompletableFuture<?>> callers = new CopyOnWriteArrayList<>();
    private volatile boolean isClosed;

    Customers(String port) {
        url = "http://127.0.0.1:" + port;
    }

    /** Sends one request whose path begins with this word. */
    void sendOne(String kind) {
        callers.add(send(kind));
    }

    /** Sends one request after the other, until one fails. */
    void keepSending(String kind) {
        callers.add(sendAll(kind));
    }

    private CompletableFuture<Integer> sendAll(String kind) {
        return send(kind)
                .thenCompose(status ->
                        status == 200 && !isClosed ? sendAll(kind) : CompletableFuture.completedFuture(status));
    }

    private CompletableFuture<Integer> send(String kind) {
        String path = "/" + kind + "-" + sent.incrementAndGet();
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + path))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.discarding()).handle((reply, failure) -> {
            int status = failure == null ? reply.statusCode() : NO_ANSWER;
            statuses.put(path, status);
            return status;
        });
    }

    /** Waits for all answers, and returns the sorted paths of the requests that have succeeded. */
    List<String> served() {
        callers.forEach(each -> result(each));
        return statuses.entrySet().stream()
                .filter(each -> each.getValue() == 200)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    int sent() {
        return sent.get();
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
