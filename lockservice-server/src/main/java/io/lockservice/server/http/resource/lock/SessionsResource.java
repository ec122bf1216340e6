package io.lockservice.server.http.resource.lock;

import io.lockservice.api.Answer;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.request.SessionOrigin;
import io.lockservice.server.driver.ReplicaView;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.json.LockJson;
import io.lockservice.server.http.request.Cursor;
import io.lockservice.server.http.request.Header;
import io.lockservice.server.http.request.Query;
import io.lockservice.server.http.resource.LeasedWrite;
import io.lockservice.server.http.resource.RandomIds;
import io.lockservice.server.http.resource.Replies;
import io.lockservice.text.Characters;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import tools.jackson.core.JsonGenerator;

/** {@code /v1/sessions}: opens, keeps alive, shows and closes sessions. */
public final class SessionsResource {

    private static final long DEFAULT_LEASE_MS = 12_000;
    private static final long MAX_WAIT_MS = 60_000;
    private static final int MAX_ID_CHARS = 64;
    private static final int ID_CHARS = 26;
    private static final Pattern CURSOR = Pattern.compile("[0-2]/ls/|3");

    private final String cell;
    private final IntFunction<Optional<String>> urls;
    private final RandomIds ids = new RandomIds();
    private final SessionEvents events;

    /** {@code cell} is the cell's name. {@code urls} finds the URL of a replica by its id. {@code replica} has the contents for events. */
    public SessionsResource(String cell, IntFunction<Optional<String>> urls, ReplicaView replica) {
        this.events = new SessionEvents(replica::contentOf, System::nanoTime);
        this.cell = cell;
        this.urls = urls;
    }

    public void open(Exchange exchange) {
        exchange.withJson(fields -> {
            String client = fields.text("client", Request.OpenSession.MAX_CLIENT_CHARS);
            long leaseMs =
                    fields.number("leaseMs", DEFAULT_LEASE_MS, LeasedWrite.MIN_LEASE_MS, LeasedWrite.MAX_LEASE_MS);
            Map<String, String> metadata = fields.texts(
                    "metadata",
                    Request.OpenSession.MAX_METADATA,
                    Request.OpenSession.MAX_METADATA_KEY_CHARS,
                    Request.OpenSession.MAX_METADATA_VALUE_CHARS);
            boolean caches = fields.flag("cache");
            if (caches && leaseMs > Request.OpenSession.MAX_CACHING_LEASE_MS) {
                throw fields.refusal(
                        "leaseMs",
                        "a session that caches has a lease of at most " + Request.OpenSession.MAX_CACHING_LEASE_MS
                                + " ms: writers may have to wait for it");
            }
            fields.finish();
            String id = SessionOwner.id(
                    ids.next('s', ID_CHARS), exchange.caller().identity().principal());
            Request open = new Request.OpenSession(
                    id,
                    client == null ? "" : client,
                    leaseMs,
                    SessionOrigin.stored(
                            metadata, exchange.clientHost(), exchange.caller().address()),
                    caches);
            exchange.command(open, Reply.SessionOpened.class, (answer, opened) -> opened(exchange, answer, opened));
        });
    }

    private void opened(Exchange exchange, Answer answer, Reply.SessionOpened opened) {
        exchange.header("Location", path(opened.session()));
        exchange.sendJson(201, answer, json -> {
            json.writeStringProperty("session", opened.session());
            json.writeStringProperty("client", opened.client());
            json.writeNumberProperty("leaseMs", opened.leaseMs());
            JsonText.known(json, "remainingMs", opened.remainingMs());
            json.writeNumberProperty("epoch", answer.epoch());
            json.writeStringProperty("cell", cell);
            leader(json, answer.leader(), exchange.events().isObserver());
        });
    }

    static String path(String session) {
        return "/v1/sessions/" + session;
    }

    /** An observer gives no URL, because its clients would go there. */
    private void leader(JsonGenerator json, int leader, boolean isObserver) {
        if (leader == 0) {
            json.writeNullProperty("leader");
            return;
        }
        json.writeObjectPropertyStart("leader");
        json.writeNumberProperty("replica", leader);
        json.writeStringProperty("url", isObserver ? null : urls.apply(leader).orElse(null));
        json.writeEndObject();
    }

    public void keepAlive(Exchange exchange) {
        String session = session(exchange);
        exchange.withJson(fields -> {
            long waitMs = exchange.waitMs(fields.number("waitMs", 0, 0, MAX_WAIT_MS));
            long ack = fields.number("ack", Request.KeepAlive.NO_ACK, 0, Long.MAX_VALUE);
            fields.finish();
            exchange.command(
                    new Request.KeepAlive(session, waitMs, ack),
                    Reply.KeptAlive.class,
                    (answer, kept) -> exchange.sendJson(200, answer, json -> {
                        json.writeNumberProperty("leaseMs", kept.leaseMs());
                        json.writeNumberProperty("remainingMs", kept.remainingMs());
                        if (kept.waitedMs() >= 0) {
                            json.writeNumberProperty("waitedMs", kept.waitedMs());
                        }
                        json.writeNumberProperty("epoch", answer.epoch());
                        events.write(json, kept.events(), exchange.caller().principal());
                    }));
        });
    }

    public void show(Exchange exchange) {
        Query query = exchange.query();
        int limit = (int) query.number("limit", 0, 1, Query.MAX_LIMIT);
        String after = query.after();
        long maxStaleMs = query.finishWithMaxStaleMs();
        if (!after.isEmpty() && !CURSOR.matcher(after).lookingAt()) {
            throw Cursor.notACursor();
        }
        Request.Read whole = new Request.GetSession(session(exchange));
        Request.Read first = new Request.GetSession(session(exchange), limit == 0 ? Query.MAX_LIMIT : limit, after);
        BiConsumer<Answer, Reply.SessionDetail> send =
                (answer, detail) -> exchange.sendJson(200, answer, json -> detail(json, detail));
        Runnable page = () -> exchange.read(first, maxStaleMs, Reply.SessionDetail.class, send);
        if (limit > 0 || !after.isEmpty()) {
            page.run();
        } else if (exchange.header(Header.TIMEOUT) != null) {
            // The previous release's lockctl always sends this header, and would take a page for the whole session.
            exchange.read(whole, maxStaleMs, Reply.SessionDetail.class, send);
        } else {
            exchange.read(whole, maxStaleMs, Reply.SessionDetail.class, send, page);
        }
    }

    private static void detail(JsonGenerator json, Reply.SessionDetail detail) {
        summary(json, detail.session());
        Reply.Part part = detail.part();
        LockJson.count(json, "lockCount", detail.locks(), part, 0);
        LockJson.count(json, "waitingCount", detail.waiting(), part, 1);
        LockJson.count(json, "ephemeralCount", detail.ephemerals(), part, 2);
        LockJson.count(json, "handleCount", detail.handles(), part, 3);
        Cursor.next(json, part == null ? null : part.next());
        JsonText.objects(json, "locks", detail.locks(), LockJson::held);
        JsonText.texts(json, "waiting", detail.waiting());
        JsonText.texts(json, "ephemerals", detail.ephemerals());
        JsonText.objects(json, "handles", detail.handles(), HandlesResource::handle);
    }

    public void list(Exchange exchange) {
        Query query = exchange.query();
        String principal = query.principal();
        Request.ListSessions request = new Request.ListSessions(query.limit(), query.after(), principal);
        long maxStaleMs = query.finishWithMaxStaleMs();
        Replies.read(exchange, request, maxStaleMs, Reply.SessionPage.class, (json, page) -> {
            JsonText.objects(json, "sessions", page.sessions(), SessionsResource::summary);
            Cursor.next(json, page.next());
        });
    }

    public void close(Exchange exchange) {
        Query query = exchange.query();
        long afterMs = query.number("afterMs", 0, 0, Query.MAX_DURATION_MS);
        query.finish();
        Replies.command(exchange, new Request.CloseSession(session(exchange), afterMs));
    }

    private static void summary(JsonGenerator json, Reply.SessionSummary session) {
        json.writeStringProperty("session", session.session());
        json.writeStringProperty("client", session.client());
        json.writeStringProperty("principal", session.principal());
        SessionOrigin origin = SessionOrigin.in(session.metadata());
        json.writeStringProperty("host", origin.host());
        json.writeStringProperty("address", origin.address());
        json.writeNumberProperty("leaseMs", session.leaseMs());
        JsonText.known(json, "remainingMs", session.remainingMs());
        JsonText.texts(json, "metadata", SessionOrigin.sent(session.metadata()));
    }

    private static String session(Exchange exchange) {
        String id = exchange.parameter();
        if (id.isEmpty()) {
            throw new ProblemException(ProblemCode.NOT_FOUND, "the path has no session id; put it after /v1/sessions/");
        }
        if (id.length() > MAX_ID_CHARS || !Characters.areAll(id, '!', '~')) {
            throw new ProblemException(ProblemCode.SESSION_EXPIRED, "there never was such a session; check the id");
        }
        return id;
    }
}
