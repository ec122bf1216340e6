package io.lockservice.server.http.exchange;

import io.lockservice.api.TraceId;
import io.lockservice.server.http.request.Header;
import io.lockservice.server.http.request.Headers;
import io.vertx.core.http.HttpMethod;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A request that belongs to a trace. If it fails in the cell or takes long, the log says so and names the trace. Threading: the
 * event loop of the connection.
 */
final class TracedRequest {
    /** A request that takes longer than this, without the time that its client asked to wait, gets a line in the log. */
    private static final long SLOW_MS = 1_000;

    private static final int FAILED = 500;

    private final TraceId trace;
    private final String request;
    private final TraceLog log;
    private final long startNanos;
    private long waitMs;
    private boolean ended;

    private TracedRequest(TraceId trace, String request, TraceLog log) {
        this.trace = trace;
        this.request = request;
        this.log = log;
        this.startNanos = log.nanoTime();
    }

    /** The request that has just arrived, or null if it has no valid {@code traceparent}. */
    static @Nullable TracedRequest of(HttpMethod method, String path, Headers headers, TraceLog log) {
        String parent = headers.get(Header.TRACEPARENT);
        TraceId trace = parent == null || headers.isRepeated(Header.TRACEPARENT) ? null : TraceId.ofTraceparent(parent);
        if (trace == null) {
            return null;
        }

        return new TracedRequest(trace, method.name() + " " + path, log);
    }

    TraceId trace() {
        return trace;
    }

    /** The client has asked to wait up to {@code ms} milliseconds for the reply. */
    void waits(long ms) {
        waitMs = ms;
    }

    /** The reply was sent. {@code code} is that of the problem, or empty if there is none. */
    void replied(int status, String code) {
        end((status + " " + code).strip(), status >= FAILED);
    }

    /** The client disconnected or cancelled the request. Does nothing if it had its reply before. */
    void left() {
        end("the client left", false);
    }

    private void end(String outcome, boolean isFailure) {
        long tookMs = TimeUnit.NANOSECONDS.toMillis(log.nanoTime() - startNanos);
        if (!ended && (isFailure || tookMs > waitMs + SLOW_MS)) {
            log.write(request + ": " + outcome + " after " + tookMs + " ms, trace " + trace);
        }
        ended = true;
    }
}
