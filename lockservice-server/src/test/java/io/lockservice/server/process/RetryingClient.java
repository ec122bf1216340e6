package io.lockservice.server.process;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockservice.process.CellProcesses;
import io.lockservice.process.Waiting;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Retries requests over plain HTTP as a careful program does: all attempts of a write have the same idempotency key, and
 * after an attempt without an answer the next replica is asked. Used by one thread.
 */
public final class RetryingClient {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** A closed port refuses at once. Clients that did not pause would take the processor from the replicas that are starting. */
    private static final long PAUSE_NANOS = 50_000_000;

    private final CellProcesses cell;
    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(Duration.ofMillis(300)).build();
    private final Runnable onSuccess;
    private int replica;
    private boolean stays;
    private long attemptMs = 1_000;
    private @Nullable String token;

    /** An answer. */
    public record Answer(HttpResponse<byte[]> response) {
        /** The status code. */
        public int status() {
            return response.statusCode();
        }

        /** The body. */
        public byte[] body() {
            return response.body();
        }

        /** The body read as JSON. */
        public JsonNode json() throws IOException {
            return JSON.readTree(body());
        }

        /** The status code and the body, for messages. */
        public String text() {
            return status() + " " + new String(body(), StandardCharsets.UTF_8);
        }
    }

    /** Asks {@code firstReplica} first, and runs {@code onSuccess} after each answer. */
    public RetryingClient(CellProcesses cell, int firstReplica, Runnable onSuccess) {
        this.cell = cell;
        this.replica = firstReplica;
        this.onSuccess = onSuccess;
    }

    /** Proves who it is with this token from now on. */
    RetryingClient withToken(String bearer) {
        token = bearer;
        return this;
    }

    /** Asks only the same replica from now on. */
    RetryingClient staying() {
        stays = true;
        return this;
    }

    /** Gives each attempt much time from now on. On a slow machine, a large request would fail in every short attempt. */
    RetryingClient patient() {
        attemptMs = 30_000;
        return this;
    }

    /** Asks until there is an answer other than 503. */
    public Answer ask(String method, String path, @Nullable String session, byte[] body) throws Exception {
        return ask(method, path, session, body, UUID.randomUUID().toString());
    }

    /** Asks until there is an answer, with this idempotency key. */
    public Answer ask(String method, String path, @Nullable String session, byte[] body, String key) throws Exception {
        String sentKey = method.equals("GET") ? null : key;
        return Waiting.until(
                        method + " " + path + " is answered",
                        () -> Optional.ofNullable(tryOnce(method, path, session, body, sentKey)),
                        Optional::isPresent)
                .orElseThrow();
    }

    /**
     * Asks once. Returns null if there was no answer, or 503: then the request may have been done, or may be done later, and
     * the next request goes to the next replica.
     */
    public @Nullable Answer tryOnce(
            String method, String path, @Nullable String session, byte[] body, @Nullable String key)
            throws InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(cell.uri(replica, path))
                .timeout(Duration.ofMillis(attemptMs + 3_000))
                .header("Lockservice-Timeout-Ms", Long.toString(attemptMs))
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        if (key != null) {
            request.header("Idempotency-Key", key);
        }
        if (token != null) {
            request.header("Authorization", "Bearer " + token);
        }
        if (session != null) {
            request.header("Lockservice-Session", session);
        }
        try {
            HttpResponse<byte[]> response = http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
            if (response.statusCode() != 503) {
                onSuccess.run();
                return new Answer(response);
            }
        } catch (IOException noAnswer) {
            // The next replica is asked.
        }
        replica = stays ? replica : replica % CellProcesses.REPLICAS + 1;
        LockSupport.parkNanos(PAUSE_NANOS);
        return null;
    }
}
