package io.lockservice.server.http.exchange;

import io.lockservice.api.Answer;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.server.admission.Limit;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.json.ProblemJson;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import org.jspecify.annotations.Nullable;

/** Writes the reply of an exchange. Does nothing if the client has disconnected. Not thread-safe. */
final class ReplyWriter {
    static final String JSON = "application/json";
    static final String PROBLEM = "application/problem+json";

    private static final CharSequence RETRY_AFTER = HttpHeaders.createOptimized("Retry-After");
    private static final int SERVICE_UNAVAILABLE = 503;
    private static final int TOO_MANY_REQUESTS = 429;

    private final Carrier carrier;
    private final ServerContext server;
    /**
     * Whether the reply has the headers with the revision and the epoch. All replies have the replica's id, because
     * clients use it to recognize a replica of this service.
     */
    private final boolean showsState;

    private final @Nullable TracedRequest traced;
    private boolean changesNothing;

    /** {@code traced} is null if the request does not belong to a trace. */
    ReplyWriter(Carrier carrier, ServerContext server, String path, @Nullable TracedRequest traced) {
        this.carrier = carrier;
        this.server = server;
        this.showsState = path.startsWith("/v1/") || path.equals("/v1");
        this.traced = traced;
    }

    /** Says that the request only reads, although it is no GET. */
    void changesNothing() {
        changesNothing = true;
    }

    /** Why a reply cannot be sent, or null. The client of a read can retry, but the outcome of a write must be sent in any case. */
    @Nullable
    Problem refusalOf(Carrier.Body body) {
        if (!changesNothing && !carrier.method().equals(HttpMethod.GET)) {
            return null;
        }
        return carrier.caller().hasRoomForReply(body.bytes().length())
                ? carrier.refusalOf(body)
                : Limit.REPLY_BYTES.refusal();
    }

    void problem(@Nullable Answer answer, Problem problem) {
        if (carrier.isOver()) {
            return;
        }
        int status = problem.code().status();

        if (status == SERVICE_UNAVAILABLE || status == TOO_MANY_REQUESTS) {
            carrier.header(RETRY_AFTER, "1");
        }
        if (problem.code() == ProblemCode.UNAUTHENTICATED) {
            carrier.header("WWW-Authenticate", "Bearer");
        }
        JsonText.Writing fields = json -> {
            ProblemJson.fields(json, problem);
            if (traced != null) {
                json.writeStringField("traceId", traced.trace().toString());
            }
        };
        send(status, problem.code().label(), answer, new Carrier.Body(PROBLEM, JsonText.object(fields)));
    }

    void send(int status, @Nullable Answer answer, Carrier.@Nullable Body body) {
        send(status, "", answer, body);
    }

    private void send(int status, String code, @Nullable Answer answer, Carrier.@Nullable Body body) {
        if (carrier.isOver()) {
            return;
        }
        if (showsState) {
            state(answer);
        } else {
            carrier.header(Carrier.REPLICA, Integer.toString(server.replicaId()));
        }
        carrier.reply(status, body);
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
            carrier.state(answer.revision(), answer.epoch(), answer.replica());
        } else {
            var status = server.replica().status();
            carrier.state(status.revision(), status.epoch(), server.replicaId());
        }
    }
}
