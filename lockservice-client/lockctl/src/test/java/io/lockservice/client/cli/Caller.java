package io.lockservice.client.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.local.LocalCell;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** Makes single requests to one replica of a cell with {@link Tokens}. The Java client would hide statuses, and choose the way itself. */
final class Caller implements AutoCloseable {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final String url;
    private final Map<String, String> proof;
    private final Messages messages = new Messages();
    private @Nullable CompletableFuture<WebSocket> channel;
    private int lastId;

    /** @param session the value of the header {@code Lockservice-Session}, or a sequencer; empty for none */
    record Request(String method, String target, String session, String body) {
        Map<String, String> headers() {
            // A busy machine may elect another leader meanwhile.
            Map<String, String> headers = new HashMap<>(Map.of("Lockservice-Timeout-Ms", "60000"));
            if (!session.isEmpty()) {
                headers.put(session.contains(":/ls/") ? "Lockservice-Sequencer" : "Lockservice-Session", session);
            }
            return headers;
        }
    }

    /** @param body binary bodies have one character for each byte */
    record Reply(int status, String headers, String body) {}

    /** @param principal null for a caller without a proof */
    Caller(String url, @Nullable String principal) {
        this.url = url;
        this.proof = principal == null ? Map.of() : Map.of("Authorization", "Bearer " + LocalCell.tokenOf(principal));
    }

    Reply send(Request request) throws IOException, InterruptedException {
        HttpRequest.Builder http = HttpRequest.newBuilder(URI.create(url + request.target()))
                .method(request.method(), HttpRequest.BodyPublishers.ofString(request.body()));
        proof.forEach(http::header);
        request.headers().forEach(http::header);
        HttpResponse<String> reply =
                HTTP.send(http.build(), HttpResponse.BodyHandlers.ofString(StandardCharsets.ISO_8859_1));
        return new Reply(reply.statusCode(), reply.headers().map().toString(), reply.body());
    }

    int status(String method, String target, String body) throws IOException, InterruptedException {
        return send(new Request(method, target, "", body)).status();
    }

    /** Makes a request that must succeed, and returns the JSON of its reply. */
    JsonObject must(String method, String target, String session, String body)
            throws IOException, InterruptedException {
        Reply reply = send(new Request(method, target, session, body));
        assertTrue(reply.status() < 300, method + " " + target + ": " + reply);
        return reply.body().isEmpty() ? new JsonObject() : new JsonObject(reply.body());
    }

    String openSession(String client) throws IOException, InterruptedException {
        return must("POST", "/v1/sessions", "", "{\"leaseMs\":600000,\"client\":\"" + client + "\"}")
                .getString("session");
    }

    /** Makes the request on the channel of this caller. If the replica has refused the channel, that is the reply. */
    Reply sendOnChannel(Request request) throws InterruptedException {
        if (channel == null) {
            WebSocket.Builder builder = HTTP.newWebSocketBuilder().subprotocols("lockservice.v1");
            proof.forEach(builder::header);
            channel = builder.buildAsync(URI.create(url.replace("http:", "ws:") + "/v1/channel"), messages);
        }
        WebSocket open;
        try {
            open = channel.join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof WebSocketHandshakeException refused) {
                return new Reply(refused.getResponse().statusCode(), "", "");
            }
            throw failed;
        }
        JsonObject message = JsonObject.of("id", ++lastId, "method", request.method(), "path", request.target())
                .put("headers", request.headers());
        if (!request.body().isEmpty()) {
            message.put(
                    "base64", Base64.getEncoder().encodeToString(request.body().getBytes(StandardCharsets.UTF_8)));
        }
        open.sendText(message.encode(), true).join();
        return messages.reply(open, request.target().endsWith("/keepalive"));
    }

    /** Closes the channel, if there is one. */
    @Override
    public void close() {
        if (channel != null && !channel.isCompletedExceptionally()) {
            channel.join().abort();
        }
    }

    private static final class Messages implements WebSocket.Listener {
        private final BlockingQueue<String> whole = new LinkedBlockingQueue<>();
        private final StringBuilder text = new StringBuilder();

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket channel, CharSequence part, boolean last) {
            text.append(part);
            if (last) {
                whole.add(text.toString());
                text.setLength(0);
            }
            channel.request(1);
            return null;
        }

        Reply reply(WebSocket channel, boolean isKeepAlive) throws InterruptedException {
            JsonObject first = next(channel, isKeepAlive);
            StringBuilder body = new StringBuilder(String.valueOf(first.getValue("body", "")));
            for (JsonObject piece = first; ; piece = next(channel, isKeepAlive)) {
                byte[] bytes = Base64.getDecoder().decode(piece.getString("base64", ""));
                body.append(new String(bytes, StandardCharsets.ISO_8859_1));
                if (!piece.getBoolean("more", false)) {
                    return new Reply(
                            first.getInteger("status"), String.valueOf(first.getValue("headers")), body.toString());
                }
            }
        }

        private JsonObject next(WebSocket channel, boolean isKeepAlive) throws InterruptedException {
            String sent = whole.take();
            JsonObject message = new JsonObject(sent);
            if (!message.containsKey("id")) {
                return next(channel, isKeepAlive);
            }
            // The replies to keep-alives take no credit.
            if (!isKeepAlive) {
                channel.sendText("{\"credit\":" + sent.getBytes(StandardCharsets.UTF_8).length + "}", true)
                        .join();
            }
            return message;
        }
    }
}
