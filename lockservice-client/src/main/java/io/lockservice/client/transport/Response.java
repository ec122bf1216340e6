package io.lockservice.client.transport;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.lockservice.api.ProblemCode;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;

/**
 * The response to one HTTP request. {@link #verdict} tells whether it came from the cell, and not from something else such as a proxy.
 */
public final class Response {
    private static final int FIRST_ERROR_STATUS = 400;

    private final int status;
    private final MultiMap headers;
    private final Buffer body;
    private final boolean isWhole;

    /** The parsed body, or null if it has not been parsed yet. */
    private volatile @Nullable JsonNode json;

    /** Creates a response that came by HTTP, so its body may be truncated. */
    public Response(int status, MultiMap headers, Buffer body) {
        this(status, headers, body, false);
    }

    /** Creates a response. The methods with the names of the parameters describe them. */
    public Response(int status, MultiMap headers, Buffer body, boolean isWhole) {
        this.status = status;
        this.headers = headers;
        this.body = body;
        this.isWhole = isWhole;
    }

    /**
     * Creates a response that came over a channel. {@code json} is its body if the channel has already parsed it.
     *
     * @hidden
     */
    public static Response onChannel(int status, MultiMap headers, Buffer body, @Nullable JsonNode json) {
        Response response = new Response(status, headers, body, true);
        response.json = json;
        return response;
    }

    /** Returns the HTTP status. */
    public int status() {
        return status;
    }

    /** Returns the headers, whose names are case-insensitive. */
    public MultiMap headers() {
        return headers;
    }

    /** Returns the body, which is empty if there was none. */
    public Buffer body() {
        return body;
    }

    /**
     * Returns whether the body is known to be complete. That is true if the response came over a WebSocket channel, and
     * false for plain HTTP, where the body may have been truncated.
     */
    public boolean isWhole() {
        return isWhole;
    }

    /**
     * Classifies this response to a request for {@code path}. The result says whether it came from the cell, and what the client should do
     * next.
     */
    public Verdict verdict(String path) {
        return Verdict.of(this, path);
    }

    /**
     * Returns whether the status is below 400. The response may still come from something other than the cell; see
     * {@link #verdict}.
     */
    public boolean succeeded() {
        return status < FIRST_ERROR_STATUS;
    }

    /** Returns a header's value as an integer, or {@code otherwise} if the header is missing or is not an integer. */
    public long number(String header, long otherwise) {
        String text = headers.get(header);
        try {
            return text == null ? otherwise : Long.parseLong(text.strip());
        } catch (NumberFormatException e) {
            return otherwise;
        }
    }

    /** Returns a header's value, or null if the header is missing. */
    public @Nullable String header(String name) {
        return headers.get(name);
    }

    /** Returns the ID of the cell that has responded, or an empty string if the replica sent none. */
    public String cellId() {
        String id = headers.get(Call.CELL_ID);
        return id == null ? "" : id;
    }

    /**
     * Returns whether the replica has rejected the call because it carries the ID of another cell.
     *
     * <p>@hidden
     */
    public boolean rejectsCellId() {
        return status == ProblemCode.WRONG_CELL_ID.status()
                && json().path("code").asText().equals(ProblemCode.WRONG_CELL_ID.label());
    }

    /**
     * Returns the body as JSON. If the body is empty or not JSON, returns Jackson's {@link MissingNode}, which has no fields. The body is
     * parsed once, so copy the tree before you modify it.
     */
    public JsonNode json() {
        JsonNode parsed = json;
        if (parsed == null) {
            parsed = body.length() == 0 ? MissingNode.getInstance() : JsonTree.read(body.getBytes());
            json = parsed;
        }
        return parsed;
    }

    @Override
    public String toString() {
        return "Response[status=" + status + ", headers=" + headers + ", body=" + body + "]";
    }
}
