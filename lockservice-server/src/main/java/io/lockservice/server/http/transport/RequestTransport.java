package io.lockservice.server.http.transport;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.check.Check;
import io.lockservice.replica.Input;
import io.lockservice.server.admission.Caller;
import io.lockservice.server.http.request.Headers;
import io.lockservice.server.http.request.Target;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Transports one request and its reply: an HTTP connection, or a channel that carries many requests at once.
 *
 * <p>Threading: one event loop.
 */
public interface RequestTransport {
    /** The header with the revision of the state that a reply is based on. */
    String REVISION = "Lockservice-Revision";

    /** The header with the epoch of that state. */
    String EPOCH = "Lockservice-Epoch";

    /** The header with the id of the replica that answers. */
    String REPLICA = "Lockservice-Replica";

    /** The header with the id of the cell for which a request is meant, or from which a reply comes. */
    String CELL_ID = "Lockservice-Cell-Id";

    /** The HTTP method. */
    HttpMethod method();

    /** The path and the query, exactly as sent. */
    Target target();

    /** The headers of the request. */
    Headers headers();

    /** Who makes the request, as far as that is known by now. */
    Caller caller();

    /** See {@link Input.Called#orderingKey}. Plain HTTP has one request at a time on a connection. */
    default long orderingKey() {
        return Input.Called.NO_ORDERING_KEY;
    }

    /** Whether a graceful shutdown has asked the client to leave, or has closed its connection. */
    default boolean isDrained() {
        return false;
    }

    /** False if the request has its memory or its connection from a reserve, which it must leave soon. */
    default boolean mayWait() {
        return true;
    }

    /** The length of the body in bytes: 0 if there is none, -1 if it is not known yet. */
    long bodyBytes();

    /**
     * Reads the body. Calls either {@code whole} or {@code refused}, now or later, unless the client disconnects.
     *
     * @param limitBytes the maximum length of this body
     * @param whole gets the complete body
     * @param refused gets the problem if the body is refused. The rest of the body is discarded
     */
    void readBody(int limitBytes, Consumer<byte[]> whole, Consumer<Problem> refused);

    /** Discards a body that nothing has read, so that the client can send its next request. */
    void discardBody();

    /** Adds a header to the reply. */
    void header(CharSequence name, String value);

    /** Drops the headers that describe the content of a reply, because it is not sent now. */
    default void dropHeaders() {}

    /** Adds the headers {@link #REVISION}, {@link #EPOCH} and {@link #REPLICA} to the reply. */
    void state(long revision, long epoch, int replica);

    /** Adds the header {@link #CELL_ID} to the reply. */
    default void cellId(String id) {
        header(CELL_ID, id);
    }

    /** Sends the reply. Does nothing if {@link #isOver}. */
    void reply(int status, @Nullable Body body);

    /** Whether {@link #interim} would send a body of this length at once. Only a channel has interim replies. */
    default boolean hasRoomForInterim(int bytes) {
        return false;
    }

    /** Sends an interim reply, for which there must be room. It takes the headers added so far. The request stays open. */
    default void interim(Body body) {
        throw new IllegalStateException("this transport has no interim replies");
    }

    /** Whether a reply was sent, or the client no longer waits for one. */
    boolean isOver();

    /** Runs {@code gone} when the client stops waiting for the reply. A later call replaces the action. */
    void whenGone(Runnable gone);

    /** The event loop of the request, for the timers of its wait. */
    default Context loop() {
        return Check.present(Vertx.currentContext(), "an event loop");
    }

    /** The connection, if this request has it to itself. Null if the connection is shared with other requests. */
    @Nullable
    OwnConnection own();

    /** The problem for a body of more than {@code limitBytes}. */
    static Problem tooLarge(int limitBytes) {
        return new Problem(
                ProblemCode.CONTENT_TOO_LARGE,
                "the body may have at most " + limitBytes + " bytes; send less",
                new Problem.Limit(limitBytes));
    }

    /** The problem for a body that took longer than {@code timeoutMs} to arrive. Clients would take a 400 for the outcome of all attempts. */
    static Problem late(long timeoutMs) {
        return new Problem(
                ProblemCode.OVERLOADED,
                "the body did not arrive within " + timeoutMs + " ms; this attempt did nothing, send it again");
    }

    /**
     * The body of a reply.
     *
     * @param type its media type
     * @param bytes must not be modified any more
     */
    record Body(String type, Buffer bytes) {}
}
