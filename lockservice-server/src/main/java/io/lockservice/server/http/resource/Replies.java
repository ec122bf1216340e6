package io.lockservice.server.http.resource;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.JsonText.Each;

/** The usual ends of a handler. If the replica refuses the request, its problem is the reply. */
public final class Replies {
    private Replies() {}

    /** Reads from the replica, and replies 200 with the object that {@code fields} writes. */
    public static <R extends Reply> void read(
            Exchange exchange, Request.Read what, long maxStaleMs, Class<R> kind, Each<R> fields) {
        exchange.read(
                what,
                maxStaleMs,
                kind,
                (answer, reply) -> exchange.sendJson(200, answer, json -> fields.fields(json, reply)));
    }

    /** Sends a command, and replies 200 with the object that {@code fields} writes. */
    public static <R extends Reply> void command(Exchange exchange, Request what, Class<R> kind, Each<R> fields) {
        exchange.command(
                what, kind, (answer, reply) -> exchange.sendJson(200, answer, json -> fields.fields(json, reply)));
    }

    /** Sends a command, and replies 204. */
    public static void command(Exchange exchange, Request what) {
        exchange.command(what, answer -> exchange.sendNothing(204, answer));
    }

    /** The 400 for a parameter, a field or a header. */
    public static ProblemException badField(String field, String detail) {
        return new ProblemException(Problem.badField(field, detail));
    }
}
