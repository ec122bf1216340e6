package io.lockservice.server.http.resource.lock;

import io.lockservice.api.Answer;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Sequencer;
import io.lockservice.api.TracedNote;
import io.lockservice.request.LockCaller;
import io.lockservice.server.driver.ReplicaView;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.exchange.RefusalAdvice;
import io.lockservice.server.http.json.JsonFields;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.json.LockJson;
import io.lockservice.server.http.request.Cursor;
import io.lockservice.server.http.request.Query;
import io.lockservice.server.http.resource.LeasedWrite;
import io.lockservice.server.http.resource.Replies;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Handles {@code /v1/locks}: acquires, releases and shows locks.
 *
 * <p>Who may force-release a lock depends on {@code hasTeamRights}:
 *
 * <ul>
 *   <li>If it is false, only operators may. This handler checks that the caller is one.
 *   <li>If it is true, other callers can be granted the permission too. The state machine checks it.
 * </ul>
 */
public record LocksResource(String cell, BooleanSupplier hasTeamRights, ReplicaView replica) {
    private static final int MAX_FORCED_TOKENS = 100;

    /**
     * How long a reply waits for this replica to catch up with the leader. After that, holders and waiters whose sessions are unknown here
     * are shown without their origin (host and address).
     */
    private static final long CATCH_UP_TIMEOUT_MS = 500;

    private static final long MAX_WAIT_MS = 60_000;
    private static final String TO_WAIT_LONGER = "; to wait longer, " + RefusalAdvice.LONG_WAIT;
    static final long MAX_LOCK_DELAY_MS = 60_000;

    /**
     * Acquires a lock for the caller's session. A request can specify {@code leaseMs} instead of a session, and the server then opens a
     * session for it. Replies 200 with the grant, or 202 if the session is still in the lock's queue.
     */
    public void acquire(Exchange exchange) {
        exchange.queryOfNode().finish();
        Name name = exchange.name();
        exchange.withJson(fields -> {
            long leaseMs = LeasedWrite.leaseMs(exchange, fields);
            exchange.session().requireOrLease(leaseMs);
            String client = fields.text("client", Request.OpenSession.MAX_CLIENT_CHARS);
            if (client != null && leaseMs == 0) {
                throw fields.refusal("client", "a session has its own client; send this field only with leaseMs");
            }
            Request.Acquire request = acquire(exchange, name, fields);
            if (leaseMs == 0) {
                exchange.command(request, answer -> reply(exchange, answer, null));
                return;
            }
            // The request opens its own session. A retry finds that session, and its place in the lock's queue, by the
            // idempotency key. The session's metadata lets the cell check that the retry asks for the same hold.
            String key = exchange.idempotencyKey();
            if (key == null && request.keepPlace()) {
                throw fields.refusal("keepPlace", "only an Idempotency-Key can find the place again; send one");
            }
            Map<String, String> metadata = key == null
                    ? Map.of()
                    : new LockCaller(request.mode(), request.note(), request.lockDelayMs(), exchange.actor())
                            .metadata();
            new LeasedWrite(
                            exchange,
                            key == null ? null : key + " " + name,
                            client == null ? "" : client,
                            leaseMs,
                            metadata)
                    .run(
                            spentMs -> withRestOfWait(request, spentMs),
                            (answer, lease) -> reply(exchange, answer, lease));
        });
    }

    /**
     * Returns the request with its wait time reduced by {@code spentMs}. A positive wait time stays at least 1 ms, because a request that
     * does not wait would remove the session's queue entry, which a retry with the same idempotency key may be using.
     */
    private static Request withRestOfWait(Request.Acquire asked, long spentMs) {
        return asked.withWaitMs(asked.waitMs() == 0 ? 0 : Math.max(1, asked.waitMs() - spentMs));
    }

    private static void reply(Exchange exchange, Answer answer, LeasedWrite.@Nullable Lease lease) {
        if (answer.reply() instanceof Reply.Queued queued) {
            exchange.sendJson(202, answer, json -> {
                json.writeBooleanProperty("queued", true);
                json.writeNumberProperty("position", queued.position());
                if (lease != null) {
                    json.writeStringProperty("session", lease.session());
                    json.writeStringProperty("release", SessionsResource.path(lease.session()));
                }
            });
            return;
        }
        Reply.Granted granted = (Reply.Granted) answer.reply();
        if (lease == null) {
            exchange.sendJson(200, answer, json -> LockJson.granted(json, granted));
            return;
        }
        exchange.sendJson(200, answer, json -> {
            LockJson.granted(json, new Reply.Granted(granted.grant(), lease.remainingMs(), granted.trace()));
            json.writeNumberProperty("leaseMs", lease.leaseMs());
            json.writeNumberProperty("waitedMs", lease.waitedMs());
            json.writeStringProperty("renew", SessionsResource.path(lease.session()) + "/keepalive");
            json.writeStringProperty("release", SessionsResource.path(lease.session()));
        });
    }

    private static Request.Acquire acquire(Exchange exchange, Name name, JsonFields fields) {
        LockMode mode = fields.choice("mode", LockMode::label, LockMode.values());
        long waitMs = exchange.waitMs(fields.number("waitMs", 0, 0, MAX_WAIT_MS, TO_WAIT_LONGER));
        boolean keepPlace = fields.flag("keepPlace");
        LockCreation create = fields.choice(
                "create", LockCreation::label, LockCreation.EPHEMERAL, LockCreation.PERMANENT, LockCreation.NEVER);
        String note = fields.text("note", Request.Acquire.MAX_NOTE_CHARS);
        if (note != null && TracedNote.parse(note).trace() != null) {
            throw fields.refusal("note", "a note must not end with U+001F and 32 hexadecimal digits");
        }
        long lockDelayMs = fields.number("lockDelayMs", 0, 0, MAX_LOCK_DELAY_MS);
        String reclaim = fields.text("reclaim", SequencersResource.MAX_SEQUENCER_CHARS);
        fields.finish();
        Sequencer reclaimedSequencer = reclaim == null ? null : exchange.sequencer("reclaim", reclaim);
        return new Request.Acquire(
                name, mode, waitMs, keepPlace, create, note == null ? "" : note, lockDelayMs, reclaimedSequencer);
    }

    /** Releases the session's lock or removes its queue entry. With {@code force}, takes the lock from the named holders, or from all. */
    public void release(Exchange exchange) {
        Query query = exchange.queryOfNode();
        boolean force = query.flag("force");
        List<Long> tokens = query.numbers("token", MAX_FORCED_TOKENS);
        query.finish();
        Name name = exchange.name();
        if (force) {
            if (!hasTeamRights.getAsBoolean()) {
                exchange.caller().requireOperatorForNow();
            }
            exchange.preconditions().refuse();
            exchange.command(new Request.ForceRelease(name, tokens), answer -> {
                List<Reply.Holder> released = ((Reply.ForceReleased) answer.reply()).holders();
                exchange.sendJson(200, answer, json -> LockJson.holders(json, "released", released, replica::originOf));
            });
            return;
        } else if (!tokens.isEmpty()) {
            throw Replies.badField("token", "token is for a forced release; add force=true, or leave it out");
        }
        if (!exchange.session().exists()) {
            // The usual advice, to open a session, would not help: a new session does not hold the lock.
            throw new ProblemException(
                    ProblemCode.SESSION_REQUIRED,
                    "only the holder can release a lock: send DELETE to the path in the field release of your grant,"
                            + " or name the holder's session in the header Lockservice-Session");
        }
        Replies.command(
                exchange,
                new Request.Release(name),
                Reply.Released.class,
                (json, released) -> json.writeBooleanProperty(released.withdrawn() ? "withdrawn" : "released", true));
    }

    /** Replies with the holders and waiters of one lock. */
    public void show(Exchange exchange) {
        Query query = exchange.queryOfNode();
        int entries = parseMaxEntries(query);
        long maxStaleMs = query.finishWithMaxStaleMs();
        exchange.read(
                new Request.GetLock(exchange.name(), entries),
                maxStaleMs,
                Reply.LockState.class,
                (answer, lock) -> sendWithOrigins(
                        exchange, answer, List.of(lock), json -> LockJson.state(json, lock, replica::originOf)));
    }

    private static int parseMaxEntries(Query query) {
        return (int) query.number("entries", 0, 1, LockJson.MAX_ORIGINS);
    }

    /**
     * Sends a reply that shows locks, with the origin (host and address) of each session. The leader's answer lacks the origins, so they
     * are looked up locally. If a session is still unknown here, the reply waits up to {@link #CATCH_UP_TIMEOUT_MS} for this replica to
     * catch up.
     */
    private void sendWithOrigins(
            Exchange exchange, Answer answer, List<Reply.LockState> locks, JsonText.Writing fields) {
        Runnable send = () -> exchange.sendJson(200, answer, fields);
        if (replica.status().revision() < answer.revision() && locks.stream().anyMatch(this::hasUnknownSession)) {
            exchange.whenApplied(answer.revision(), CATCH_UP_TIMEOUT_MS, send);
        } else {
            send.run();
        }
    }

    private boolean hasUnknownSession(Reply.LockState lock) {
        return Stream.concat(
                        lock.holders().stream().map(Reply.Holder::session),
                        lock.waiters().stream().map(Reply.Waiter::session))
                .anyMatch(session -> replica.originOf(session) == null);
    }

    /** Replies with a page of the locks that are in use. */
    public void list(Exchange exchange) {
        Query query = exchange.query();
        String prefix = query.text("prefix");
        int limit = query.limit();
        Name after = Cursor.name(query.after(), cell);
        int entries = parseMaxEntries(query);
        boolean contended = query.flag("contended");
        long maxStaleMs = query.finishWithMaxStaleMs();
        Request.ListLocks request = new Request.ListLocks(
                prefix == null ? Name.root(cell) : exchange.name(prefix), limit, after, entries, contended);
        list(exchange, request, maxStaleMs);
    }

    /**
     * Replies with a page of locks, skipping any empty page that is not the last. A page's cursor contains a lock name, so sending an empty
     * page could reveal the name of a lock that the caller may not read.
     */
    private void list(Exchange exchange, Request.ListLocks request, long maxStaleMs) {
        exchange.read(request, maxStaleMs, Reply.LockPage.class, (answer, page) -> {
            if (page.locks().isEmpty() && page.next() != null) {
                Name after = new Name(page.next());
                list(
                        exchange,
                        new Request.ListLocks(
                                request.prefix(), request.limit(), after, request.entries(), request.contended()),
                        maxStaleMs);
                return;
            }
            sendWithOrigins(exchange, answer, page.locks(), json -> {
                JsonText.objects(
                        json, "locks", page.locks(), (each, lock) -> LockJson.state(each, lock, replica::originOf));
                Cursor.next(json, page.next());
            });
        });
    }
}
