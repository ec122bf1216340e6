package io.lockservice.client.fencing;

import io.lockservice.api.Sequencer;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.Optional;

/**
 * A handler for Vert.x HTTP servers that passes on only the requests a {@link FencingPolicy} allows. Requests that need no lock
 * are passed on at once. The filter never blocks the event loop: it pauses the request while the cell confirms the sequencer or
 * the guard admits a new token, and then calls the next handler on the same context.
 *
 * <p>If your storage checks fencing tokens itself, the next handler can get the request's token from {@link #sequencer}.
 */
public final class VertxSequencerFilter implements Handler<HttpServerRequest> {
    private final FencingPolicy policy;
    private final Handler<HttpServerRequest> next;

    private VertxSequencerFilter(FencingPolicy policy, Handler<HttpServerRequest> next) {
        this.policy = policy;
        this.next = next;
    }

    /** Creates a filter that passes the requests allowed by {@code policy} on to {@code next}. */
    public static VertxSequencerFilter before(Handler<HttpServerRequest> next, FencingPolicy policy) {
        return new VertxSequencerFilter(policy, next);
    }

    /** Returns the sequencer in the request's header, or empty if there is none. Does not check whether it is valid. */
    public static Optional<Sequencer> sequencer(HttpServerRequest request) {
        return Optional.ofNullable(request.getHeader(FencingPolicy.HEADER)).flatMap(Sequencer::parse);
    }

    @Override
    public void handle(HttpServerRequest request) {
        String lock = policy.lockFor(request.method().name(), request.path());
        if (lock == null) {
            next.handle(request);
            return;
        }
        List<String> headers = request.headers().getAll(FencingPolicy.HEADER);
        Optional<ProblemDetails> refusal = policy.checkLocally(lock, headers);
        if (refusal.isPresent()) {
            refuse(request, refusal.get());
            return;
        }
        request.pause();
        policy.checkWithCell(headers.getFirst())
                .compose(cellRefusal -> cellRefusal.isPresent()
                        ? Future.succeededFuture(cellRefusal)
                        : checkWithGuard(lock, sequencer(request).orElseThrow()))
                .onComplete((finalRefusal, _) -> {
                    if (finalRefusal == null) {
                        // Only a bug leads here. Refuse the request, so that it does not bypass the check.
                        request.response().setStatusCode(500).end();
                    } else if (finalRefusal.isPresent()) {
                        request.resume();
                        refuse(request, finalRefusal.get());
                    } else {
                        // It is safe to resume before calling the next handler. Vert.x delivers the body in a later
                        // task, so that handler still has time to set a body handler or pause the request again.
                        request.resume();
                        next.handle(request);
                    }
                });
    }

    private Future<Optional<ProblemDetails>> checkWithGuard(String lock, Sequencer sequencer) {
        Context context = Vertx.currentContext();
        if (context == null || policy.canCheckWithoutBlocking(lock, sequencer)) {
            return Future.succeededFuture(policy.checkWithGuard(lock, sequencer));
        }
        return context.executeBlocking(() -> policy.checkWithGuard(lock, sequencer), false);
    }

    private static void refuse(HttpServerRequest request, ProblemDetails refusal) {
        request.response()
                .setStatusCode(refusal.status())
                .putHeader(HttpHeaders.CONTENT_TYPE, ProblemDetails.MEDIA_TYPE)
                .end(refusal.body());
    }
}
