package io.lockservice.server.http.exchange;

import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Request;
import io.lockservice.check.Check;
import io.lockservice.request.Footprint;
import io.lockservice.server.http.json.SentEvent;
import io.lockservice.server.http.transport.ReplyStream;
import io.lockservice.server.http.transport.RequestTransport;
import io.lockservice.server.security.Identity;
import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;

/**
 * The wait of one request: for the replica, for events, or for a client that reads a long reply. If the caller's credentials or
 * right end, the request stops as if its client had left, and the client is told why. So a resource needs nothing but its action for a
 * client that leaves.
 *
 * <p>Threading: the event loop of the request.
 */
final class InFlightRequest {
    static final Problem CREDENTIALS_ENDED = new Problem(
            ProblemCode.UNAUTHENTICATED,
            "your credentials are no longer valid; send the request again with new credentials");

    private static final Problem CREDENTIALS_ENDED_IN_WRITE = new Problem(
            ProblemCode.UNAUTHENTICATED,
            "your credentials became invalid while this write waited. It may have been done: retry it with new"
                    + " credentials and the same Idempotency-Key to find out");

    /** A write that does not ask to wait may take this long, because its caller learns the outcome only from the reply. */
    private static final long FINISH_NANOS = 1_000_000_000;

    /** A read that has taken this long is a long poll. */
    private static final long LONG_READ_NANOS = 500_000_000;

    private final long startNanos = System.nanoTime();
    private final Exchange exchange;
    private final RequestTransport transport;
    private final ServerContext server;
    private @Nullable Runnable gone;
    private @Nullable Name read;
    private @Nullable ReplyStream stream;
    private boolean streamsEvents;
    private boolean sendsFile;
    private boolean writes;
    private long finishNanos;
    private boolean isListed;
    private boolean isRefused;

    InFlightRequest(Exchange exchange, RequestTransport transport, ServerContext server) {
        this.exchange = exchange;
        this.transport = transport;
        this.server = server;
    }

    /** From now on the request ends with its credentials. */
    void begin() {
        if (!isListed && (read != null || exchange.caller().identity().credentials() != Identity.Credentials.NONE)) {
            isListed = true;
            server.waits().add(this);
        }
    }

    /** Runs {@code action} if the client leaves, or the request ends with its credentials or right. A later call replaces it. */
    void whenGone(Runnable action) {
        gone = action;
        noticeLeaving();
    }

    /** From now on the request ends with its client or its credentials. */
    void noticeLeaving() {
        transport.whenGone(this::leave);
        begin();
    }

    /** From now on the request also ends with the right to read {@code name}. */
    void reads(Name name) {
        read = name;
        begin();
    }

    /** The replica has got {@code request}, which changes something. */
    void writes(Request request, long sentNanos) {
        writes = true;
        boolean asksToWait = Footprint.operation(request).waitMs() > 0;
        finishNanos = asksToWait ? sentNanos : sentNanos + FINISH_NANOS;
    }

    /** The reply has begun, as a stream of this media type. */
    void streams(ReplyStream out, String type) {
        stream = out;
        streamsEvents = type.equals(SentEvent.STREAM_TYPE);
    }

    /** The reply is a file. Its transport is over long before the client has all of it. */
    void sends(Future<Void> file) {
        sendsFile = true;
        begin();
        file.onComplete(_ -> sendsFile = false);
    }

    /** Whether the request was ended because of its credentials or right. */
    boolean isRefused() {
        return isRefused;
    }

    /** Returns whether the reply is complete. If so, the server forgets the request. */
    boolean forgetIfOver() {
        boolean isOver = transport.isOver() && !sendsFile;
        if (isOver) {
            forget();
        }
        return isOver;
    }

    /** Ends the request if its credentials or right have ended. */
    void check() {
        if (forgetIfOver()) {
            return;
        }
        if (!exchange.caller().hasValidCredentials()) {
            if (!writes || System.nanoTime() - finishNanos >= 0) {
                exchange.guard(this::credentialsEnded);
            }
        } else if (read != null
                && !server.replica().mayRead(read, exchange.caller().principal())) {
            Problem denied = new Problem(
                    ProblemCode.PERMISSION_DENIED,
                    "'" + exchange.caller().identity().principal() + "' may no longer read '" + read
                            + "'; ask whoever may change its ACLs");
            exchange.guard(() -> refuse(denied));
        }
    }

    /** Ends the request, because its credentials have ended. */
    void credentialsEnded() {
        if (writes && !transport.isOver()) {
            exchange.header("Lockservice-Outcome", "unknown");
        }
        refuse(writes ? CREDENTIALS_ENDED_IN_WRITE : CREDENTIALS_ENDED);
    }

    void refuse(Problem problem) {
        if (isRefused || forgetIfOver()) {
            return;
        }
        isRefused = true;
        leave();
        exchange.fail(null, problem, read == null ? null : new Request.GetStat(read, false));
    }

    /** Ends a stream or a file that has begun, because of a problem. Returns false if there is none. */
    boolean endLongReply(Problem problem) {
        if (stream == null && !sendsFile) {
            return false;
        } else if (forgetIfOver()) {
            return true;
        }
        leave();
        if (stream != null && streamsEvents && !(isRefused && stream.isFull())) {
            stream.end(SentEvent.problem(problem));
        } else {
            // An orderly end would first deliver all that waits for the client.
            Check.present(transport.own(), "only a connection of its own has a long reply")
                    .cutOff();
        }
        return true;
    }

    /** Whether this is a stream, a long poll, or a write that has had its time to finish. */
    boolean isLong() {
        return isStream() || System.nanoTime() - (writes ? finishNanos : startNanos + LONG_READ_NANOS) >= 0;
    }

    /** Whether the reply has begun as a stream. */
    boolean isStream() {
        return stream != null;
    }

    private void leave() {
        forget();
        exchange.endTurn();
        Runnable action = gone;
        gone = null;
        if (action != null) {
            action.run();
        }
    }

    private void forget() {
        if (isListed) {
            isListed = false;
            server.waits().remove(this);
        }
    }
}
