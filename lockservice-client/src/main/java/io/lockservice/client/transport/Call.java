package io.lockservice.client.transport;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at one replica.
 *
 * @param address the replica
 * @param lane the kind of call, which determines the connection
 * @param method the HTTP method, as in {@code docs/using/http.md}
 * @param path path and query, percent-encoded
 * @param headers by name, in order
 * @param body JSON or a file's content; null for none
 * @param isJson whether the body is known to be one JSON object, so that a transport need not check it
 * @param timeoutMs how long to wait for the response before the attempt fails
 * @param push null if the caller needs only the final response
 *
 * @hidden
 */
public record Call(
        Address address,
        Lane lane,
        HttpMethod method,
        String path,
        Headers headers,
        @Nullable Buffer body,
        boolean isJson,
        long timeoutMs,
        @Nullable Push push) {
    /** The header that names the cell of a call or a response. */
    public static final String CELL_ID = "Lockservice-Cell-Id";

    /** The query parameter of a stale read. */
    public static final String STALE = "consistency=stale";

    /** Creates a call without interim responses. */
    public Call(
            Address address,
            Lane lane,
            HttpMethod method,
            String path,
            Map<String, String> headers,
            @Nullable Buffer body,
            long timeoutMs) {
        this(address, lane, method, path, Headers.of(headers), body, false, timeoutMs, null);
    }

    /** Returns a copy with another timeout and another connection to its caller. */
    public Call with(long newTimeoutMs, @Nullable Push newPush) {
        return new Call(address, lane, method, path, headers, body, isJson, newTimeoutMs, newPush);
    }

    /**
     * Returns whether this path requests a stale read, which even a replica that is cut off from its cell can serve.
     */
    public static boolean isStale(String path) {
        return path.contains(STALE);
    }

    /** Omits the headers, because they may contain a token that must not appear in a log. */
    @Override
    public String toString() {
        return method + " " + path + " at " + address;
    }
}
