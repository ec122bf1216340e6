package io.lockservice.client.calls;

import io.lockservice.UnknownOutcomeException;
import io.lockservice.client.protocol.Checked;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.time.Loop;
import io.lockservice.client.transport.Headers;
import io.lockservice.client.transport.Lane;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.time.Duration;

/**
 * An HTTP request to the cell with its timeouts. The cell executes it at most once, regardless of the number of attempts.
 *
 * @param method the HTTP method, as in {@code docs/using/http.md}
 * @param path path and query, percent-encoded
 * @param headers in addition to those that the client adds
 * @param body null for none
 * @param isJson whether the client has encoded the body itself, so that it is certainly one JSON object
 * @param key the {@code Idempotency-Key} of all attempts; null if the client creates one, as it does for writes, or if none is
 *     needed
 * @param isWrite whether the operation is a write, which needs an idempotency key so that a retry does not execute it twice
 * @param timing how long the operation may take
 * @param isKeyNew whether {@code key} has never been sent before; see {@link #firstWithItsKey}
 */
public record ApiRequest(
        HttpMethod method,
        String path,
        Headers headers,
        @Nullable Buffer body,
        boolean isJson,
        @Nullable String key,
        boolean isWrite,
        Timing timing,
        boolean isKeyNew) {
    private static final String FENCE = "Lockservice-Sequencer";

    /**
     * The timeouts and retry settings of an operation.
     *
     * @param withinMs the timeout for all attempts together; 0 for the client's default
     * @param attemptMs the timeout for one attempt; 0 for the client's default
     * @param waitMs how long the cell may delay its response to a long poll; 0 if this is not a long poll. Added to
     *     both timeouts above
     * @param maxBackoffMs the longest pause between two attempts; 0 for the client's default
     * @param lane the connection pool to use, such as that for ordinary calls, long polls or keep-alives
     * @param once whether retries are disabled
     * @param firstSentNanos for a retry of an earlier write, the {@link Loop#elapsedNanos} of the write's first
     *     attempt; otherwise null
     */
    public record Timing(
            long withinMs,
            long attemptMs,
            long waitMs,
            long maxBackoffMs,
            Lane lane,
            boolean once,
            @Nullable Long firstSentNanos) {
        static final Timing DEFAULT = new Timing(0, 0, 0, 0, Lane.CALL, false, null);

        Timing within(long ms) {
            return new Timing(Checked.waitMs(ms), attemptMs, waitMs, maxBackoffMs, lane, once, firstSentNanos);
        }

        Timing onlyOnce() {
            return new Timing(withinMs, attemptMs, waitMs, maxBackoffMs, lane, true, firstSentNanos);
        }

        Timing waiting(long ms) {
            return new Timing(
                    withinMs, attemptMs, ms, maxBackoffMs, ms > 0 ? Lane.WAIT : Lane.CALL, once, firstSentNanos);
        }

        Timing firstSent(long nanos) {
            return new Timing(withinMs, attemptMs, waitMs, maxBackoffMs, lane, once, nanos);
        }
    }

    /**
     * How long after its first attempt a write may be retried with the same key. The cell remembers outcomes for at least ten
     * minutes; a later retry could execute the write a second time.
     */
    public static final Duration REPEATABLE = Duration.ofMinutes(9);

    /** Creates a read with GET. */
    public static ApiRequest get(String path) {
        return of(HttpMethod.GET, path, false);
    }

    /** Creates a write with PUT. */
    public static ApiRequest put(String path) {
        return of(HttpMethod.PUT, path, true);
    }

    /** Creates a write with POST. */
    public static ApiRequest post(String path) {
        return of(HttpMethod.POST, path, true);
    }

    /** Creates a read with POST, for reads that need a body. */
    public static ApiRequest query(String path) {
        return of(HttpMethod.POST, path, false);
    }

    /** Creates a write with DELETE. */
    public static ApiRequest delete(String path) {
        return of(HttpMethod.DELETE, path, true);
    }

    /**
     * Creates a read that checks whether a sequencer is valid, that is, whether its lock is still held. The response
     * has the field {@code valid}. For an invalid sequencer, it also has the field {@code reason}.
     */
    public static ApiRequest checkSequencer(String sequencer) {
        return query(Paths.SEQUENCER_CHECK).json(new JsonObject().put("sequencer", sequencer));
    }

    /** Returns a copy with a JSON body. */
    public ApiRequest json(JsonObject content) {
        Headers typed = headers.with("Content-Type", "application/json");
        return new ApiRequest(method, path, typed, JsonBody.of(content), true, key, isWrite, timing, isKeyNew);
    }

    /** Returns a copy with raw bytes as body, such as a file's content. */
    public ApiRequest withBody(Buffer content) {
        return new ApiRequest(method, path, headers, content, false, key, isWrite, timing, isKeyNew);
    }

    /** Returns a copy with one more header. Throws {@link IllegalArgumentException} for a second, different sequencer. */
    public ApiRequest header(String name, String value) {
        if (FENCE.equalsIgnoreCase(name)) {
            Checked.onlyFence(headers.getIgnoringCase(FENCE), value);
        }
        return new ApiRequest(method, path, headers.with(name, value), body, isJson, key, isWrite, timing, isKeyNew);
    }

    /** Returns a copy with one more query parameter, which has the form {@code x=y} and is percent-encoded. */
    ApiRequest parameter(String encoded) {
        return new ApiRequest(
                method, Paths.query(path, encoded), headers, body, isJson, key, isWrite, timing, isKeyNew);
    }

    /**
     * Returns a copy that the cell rejects unless {@code sequencer} is valid when the operation is executed. This
     * corresponds to {@code SetSequencer} in Burrows's Chubby paper.
     *
     * @throws IllegalArgumentException if this operation has another sequencer already
     */
    public ApiRequest fencedBy(String sequencer) {
        return header(FENCE, sequencer);
    }

    /**
     * Returns a copy that repeats a write whose outcome is unknown, with the same idempotency key. The cell returns the original outcome,
     * or executes the write now if the original request never arrived.
     *
     * <p>Send the copy within {@link #REPEATABLE} of the first attempt. After that, it fails with another {@link UnknownOutcomeException},
     * because the cell may have forgotten the outcome.
     */
    public ApiRequest settling(UnknownOutcomeException unknown) {
        Problems.SentWrite first = Problems.writeOf(unknown);
        return new ApiRequest(
                method,
                path,
                headers,
                body,
                isJson,
                first.key(),
                isWrite,
                timing.firstSent(first.firstSentNanos()),
                false);
    }

    /**
     * Returns a copy that uses the given idempotency key instead of a generated one. To resolve an {@link UnknownOutcomeException}, use
     * {@link #settling}. If you repeat the write with this method instead, do so within {@link #REPEATABLE} of the first attempt.
     */
    public ApiRequest idempotencyKey(String value) {
        return new ApiRequest(method, path, headers, body, isJson, value, isWrite, timing, false);
    }

    /**
     * Returns a copy that declares this to be the first use of its {@linkplain #idempotencyKey idempotency key}. This
     * lets the cell forget the outcome as soon as the client has received the response, as it does for keys that the
     * client generates.
     *
     * <p>Send the same key again only if this operation got no response, or got {@code 202 Accepted}. After any other
     * response, the cell may no longer recognize the key, and could execute the write a second time.
     */
    public ApiRequest firstWithItsKey() {
        return new ApiRequest(method, path, headers, body, isJson, key, isWrite, timing, true);
    }

    /**
     * Returns a copy for a long poll, with its timeouts extended by {@code waitMs}. Pass the same wait time that the request sends to the
     * cell.
     */
    public ApiRequest waiting(long waitMs) {
        return new ApiRequest(method, path, headers, body, isJson, key, isWrite, timing.waiting(waitMs), isKeyNew);
    }

    /** Returns a copy with a timeout of {@code ms} milliseconds for all attempts together, instead of the client's default. */
    public ApiRequest withinMs(long ms) {
        return new ApiRequest(method, path, headers, body, isJson, key, isWrite, timing.within(ms), isKeyNew);
    }

    /** Returns a copy without retries, for callers that need to know every failure. */
    public ApiRequest onlyOnce() {
        return new ApiRequest(method, path, headers, body, isJson, key, isWrite, timing.onlyOnce(), isKeyNew);
    }

    private static ApiRequest of(HttpMethod method, String path, boolean isWrite) {
        return of(method, path, isWrite, Timing.DEFAULT);
    }

    static ApiRequest of(HttpMethod method, String path, boolean isWrite, Timing timing) {
        return new ApiRequest(method, path, Headers.NONE, null, false, null, isWrite, timing, false);
    }
}
