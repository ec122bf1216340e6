package io.lockservice.server.http.resource;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.server.admission.ReplyQueue;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.json.JsonText.Each;
import io.vertx.core.buffer.Buffer;
import java.lang.ref.WeakReference;

/** The usual ends of a handler. If the replica refuses the request, its problem is the reply. */
public final class Replies {
    /** The last large reply, because a fleet asks for the same list at the same time. The reference is weak, so no limit counts it. */
    private static volatile WeakReference<Encoded> last = new WeakReference<>(null);

    private record Encoded(Each<?> fields, Reply reply, Buffer object) {}

    private Replies() {}

    /** Reads from the replica, and replies 200 with the object that {@code fields} writes. It must write the same for equal replies. */
    public static <R extends Reply> void read(
            Exchange exchange, Request.Read what, long maxStaleMs, Class<R> kind, Each<R> fields) {
        exchange.read(what, maxStaleMs, kind, (answer, reply) -> exchange.sendJson(200, answer, encode(reply, fields)));
    }

    private static <R extends Reply> Buffer encode(R reply, Each<R> fields) {
        Encoded known = last.get();
        if (known != null && known.fields().equals(fields) && known.reply().equals(reply)) {
            return known.object();
        }
        Buffer object = JsonText.object(json -> fields.fields(json, reply));
        if (object.length() >= ReplyQueue.SMALL_BYTES) {
            last = new WeakReference<>(new Encoded(fields, reply, object));
        }
        return object;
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
