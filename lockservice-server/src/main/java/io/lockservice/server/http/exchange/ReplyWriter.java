package io.lockservice.server.http.exchange;

import io.lockservice.api.Answer;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.json.ProblemJson;
import io.lockservice.server.http.request.Query;
import io.lockservice.server.http.transport.RequestTransport;
import io.vertx.core.http.HttpHeaders;
import org.jspecify.annotations.Nullable;

/** Writes the reply of an exchange. Does nothing if the client has disconnected. Not thread-safe. */
final class ReplyWriter {
    static final String JSON = "application/json";
    static final String PROBLEM = "application/problem+json";

    private static final CharSequence RETRY_AFTER = HttpHeaders.createOptimized("Retry-After");
    private static final int SERVICE_UNAVAILABLE = 503;
    private static final int TOO_MANY_REQUESTS = 429;

    private final RequestTransport transport;
    private final ServerContext server;
    /**
     * Whether the reply has the headers with the revision and the epoch. All replies have the replica's id, because
     * clients use it to recognize a replica of this service.
     */
    private final boolean showsState;

    private final @Nullable TracedRequest traced;
    private @Nullable Query query;

    /** {@code traced} is null if the request does not belong to a trace. */
    ReplyWriter(RequestTransport transport, ServerContext server, String path, @Nullable TracedRequest traced) {
        this.transport = transport;
        this.server = server;
        this.showsState = path.startsWith("/v1/") || path.equals("/v1");
        this.traced = traced;
    }

    /** The reply is for this query. */
    void answers(Query asked) {
        query = asked;
    }

    void problem(@Nullable Answer answer, Problem problem) {
        if (transport.isOver()) {
            return;
        }
        int status = problem.code().status();

        if (status == SERVICE_UNAVAILABLE || status == TOO_MANY_REQUESTS) {
            transport.header(RETRY_AFTER, "1");
        }
        if (problem.code() == ProblemCode.UNAUTHENTICATED) {
            transport.header("WWW-Authenticate", "Bearer");
        }
        JsonText.Writing fields = json -> {
            ProblemJson.fields(json, problem, server.replica()::originOf);
            if (traced != null) {
                json.writeStringProperty("traceId", traced.trace().toString());
            }
        };
        send(status, problem.code().label(), answer, new RequestTransport.Body(PROBLEM, JsonText.object(fields)));
    }

    void send(int status, @Nullable Answer answer, RequestTransport.@Nullable Body body) {
        send(status, "", answer, body);
    }

    private void send(int status, String code, @Nullable Answer answer, RequestTransport.@Nullable Body body) {
        if (transport.isOver()) {
            return;
        }
        if (showsState) {
            state(answer);
        } else {
            transport.header(RequestTransport.REPLICA, Integer.toString(server.replicaId()));
            server.cellId().addToReply(transport);
        }
        transport.reply(status, body);
        if (traced != null) {
            traced.replied(status, code);
        }
    }

    /**
     * Adds the headers with the state that the reply is based on, without sending anything. A null {@code answer}
     * stands for this replica's current state.
     */
    void state(@Nullable Answer answer) {
        if (answer != null) {
            transport.state(answer.revision(), answer.epoch(), answer.replica());
            long ageMs =
                    query != null && query.isStale() ? server.replica().status().stateAgeMs() : -1;
            if (ageMs >= 0) {
                transport.header("Lockservice-State-Age-Ms", Long.toString(ageMs));
            }
        } else {
            var status = server.replica().status();
            transport.state(status.revision(), status.epoch(), server.replicaId());
        }
        server.cellId().addToReply(transport);
    }
}
