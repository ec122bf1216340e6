package io.lockservice.server.http.resource;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.HandleId;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.replica.Input;
import io.lockservice.request.ImplicitSession;
import io.lockservice.request.SessionOrigin;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.JsonFields;
import io.lockservice.server.http.request.Fingerprint;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A request with {@code leaseMs} in place of a session. It opens an {@link ImplicitSession}, or joins the one with its key, and writes in
 * that. A keep-alive follows, because only its answer proves how long the session lives.
 *
 * <p>Threading: the event loop of the request.
 */
public final class LeasedWrite {

    /** The bounds of every session's lease. */
    public static final long MIN_LEASE_MS = 1_000;

    public static final long MAX_LEASE_MS = 86_400_000;

    /** A session can end just when a retry joins it, because the first attempt has hung up. The retry then opens another. */
    private static final int MAX_TRIES = 3;

    private static final Problem UNCONFIRMED = new Problem(
            ProblemCode.TIMED_OUT, "the leader has not confirmed the lease in time; send the same request again");

    private static final int RANDOM_CHARS = 22;
    private static final RandomIds IDS = new RandomIds();

    private final Exchange exchange;
    private final String principal;
    private final String prefix;
    private final String client;
    private final long leaseMs;
    private final Map<String, String> metadata;
    private final long startNanos = System.nanoTime();
    private int tries;
    private Runnable stopRenewing = () -> {};

    /** A session that lives for {@code waitedMs} plus {@code remainingMs}, counted from the arrival of the request. */
    public record Lease(String session, long leaseMs, long waitedMs, long remainingMs) {}

    /**
     * Requests of one principal with the same {@code key} share a session while that lives. Null is like no other key. The cell refuses a
     * caller that differs from the first before it learns the session, which it so can neither renew nor end.
     */
    public LeasedWrite(
            Exchange exchange, @Nullable String key, String client, long leaseMs, Map<String, String> metadata) {
        this.metadata = metadata;
        this.exchange = exchange;
        this.client = client;
        this.leaseMs = leaseMs;
        principal = exchange.caller().identity().principal();
        prefix = ImplicitSession.prefix(new Fingerprint()
                .add(principal)
                .add(key == null ? IDS.next('k', RANDOM_CHARS) : key)
                .value());
        exchange.preconditions().refuse();
    }

    /** The field {@code leaseMs}, or 0 if the request has none. */
    public static long leaseMs(Exchange exchange, JsonFields fields) {
        long leaseMs = fields.number("leaseMs", 0, MIN_LEASE_MS, MAX_LEASE_MS);
        if (leaseMs > 0 && exchange.session().exists()) {
            throw fields.refusal("leaseMs", "a session has its own lease; send either leaseMs or a session");
        }
        return leaseMs;
    }

    /** Whether a request with the same key has opened this session. */
    public boolean owns(String session) {
        return session.startsWith(prefix) && SessionOwner.mayUse(session, principal);
    }

    /**
     * Runs the write. {@code done} gets its answer. A problem is sent to the client instead.
     *
     * @param write makes the write, given the milliseconds that the request has spent
     */
    public void run(LongFunction<Request> write, BiConsumer<Answer, Lease> done) {
        tries++;
        exchange.session().useImplicit(null);
        Request open = new Request.OpenSession(
                SessionOwner.id(prefix + IDS.next('_', RANDOM_CHARS), principal),
                client,
                leaseMs,
                SessionOrigin.stored(
                        metadata, exchange.clientHost(), exchange.caller().address()));
        exchange.command(open, Reply.SessionOpened.class, (_, opened) -> {
            String session = opened.session();
            exchange.session().useImplicit(session);
            renewAfter(Math.min(opened.remainingMs(), ImplicitSession.waitingLeaseMs(leaseMs)) / 4, session);
            Request request = write.apply(spentMs());
            exchange.attempt(request, answer -> {
                stopRenewing.run();
                if (!(answer.reply() instanceof Reply.Failed failed)) {
                    if (!exchange.caller().hasValidCredentials()) {
                        // The keep-alive is about to be refused.
                        exchange.header("Lockservice-Outcome", "unknown");
                    }
                    Runnable lost = () -> exchange.fail(answer, Problem.sessionExpired(session), request);
                    renew(session, (_, lease) -> done.accept(answer, lease), lost);
                } else if (failed.problem().code() == ProblemCode.SESSION_EXPIRED && tries < MAX_TRIES) {
                    run(write, done);
                } else {
                    endIfUnused(session, failed.problem(), () -> exchange.fail(answer, failed.problem(), request));
                }
            });
        });
    }

    /** Renews the lease of a session. {@code ended} runs instead of {@code done} if the session is over. */
    public void renew(String session, BiConsumer<Answer, Lease> done, Runnable ended) {
        long sentMs = spentMs();
        exchange.attempt(keepAlive(session), answer -> {
            if (answer.reply() instanceof Reply.KeptAlive kept) {
                long nowMs = spentMs();
                long leftMs = sentMs + Math.max(0, kept.waitedMs()) + kept.remainingMs() - nowMs;
                if (leftMs > kept.remainingMs() / 2) {
                    done.accept(answer, new Lease(session, leaseMs, nowMs, leftMs));
                } else if (tries++ < MAX_TRIES) {
                    // The answer was slow, as during an election.
                    renew(session, done, ended);
                } else {
                    exchange.fail(answer, UNCONFIRMED);
                }
            } else if (((Reply.Failed) answer.reply()).problem().code() == ProblemCode.SESSION_EXPIRED) {
                ended.run();
            } else {
                exchange.fail(answer, UNCONFIRMED);
            }
        });
    }

    /**
     * The cell ends an unused implicit session with any write in it, but this refusal may not have reached the log. So a write without an
     * effect follows. To close the session could take the lock from a retry.
     */
    private void endIfUnused(String session, Problem refusal, Runnable then) {
        if (refusal.code().isBeforeLog() || refusal.code() == ProblemCode.PERMISSION_DENIED) {
            send(new Request.CloseHandle(new HandleId(session, "h")), session, _ -> exchange.onEventLoop(then));
        } else {
            then.run();
        }
    }

    /** Keeps the session alive while the request waits. */
    private void renewAfter(long delayMs, String session) {
        stopRenewing = exchange.events().after(Math.max(1, delayMs), () -> {
            if (!exchange.isOver()) {
                send(keepAlive(session), session, _ -> {});
                renewAfter(ImplicitSession.waitingLeaseMs(leaseMs) / 4, session);
            }
        });
    }

    /** Sends a call beside that of the exchange, which must stay the one that a hang-up cancels. */
    private void send(Request request, String session, Consumer<Answer> next) {
        ClientCall call = new ClientCall(request, exchange.caller().principal(), session, null, null);
        exchange.caller()
                .call(
                        call,
                        "",
                        Input.Called.NO_ORDERING_KEY,
                        exchange.events().timeoutMs(),
                        Input.Called.LINEARIZABLE,
                        next);
    }

    private static Request keepAlive(String session) {
        return new Request.KeepAlive(session, 0, Request.KeepAlive.NO_ACK);
    }

    private long spentMs() {
        return (System.nanoTime() - startNanos) / 1_000_000;
    }
}
