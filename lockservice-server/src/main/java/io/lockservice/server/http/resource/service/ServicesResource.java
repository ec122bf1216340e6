package io.lockservice.server.http.resource.service;

import io.lockservice.api.Answer;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.server.http.exchange.CellData;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.json.SentEvent;
import io.lockservice.server.http.request.Accept;
import io.lockservice.server.http.request.Numbers;
import io.lockservice.server.http.request.Query;
import io.lockservice.server.http.resource.Replies;
import io.lockservice.server.registry.Registered;
import io.lockservice.server.registry.ServiceView;
import io.vertx.core.http.HttpMethod;
import java.util.List;
import java.util.function.Consumer;

/**
 * {@code /v1/services}: the instances of services, which are the ephemeral files
 * {@code /ls/<cell>/services/<service>/<id>}. Reads are answered from the {@link ServiceView} of the replica that gets the
 * request, as soon as that includes everything that the cell had done when the request arrived.
 */
public final class ServicesResource {

    static final String DIRECTORY = "/ls/local/services";

    private static final String JSON = "application/json";
    private static final long MAX_WAIT_MS = 60_000;

    private final ServiceView view;
    private final ServiceJsonCache encoded = new ServiceJsonCache();

    public ServicesResource(ServiceView view) {
        this.view = view;
    }

    public void show(Exchange exchange) {
        boolean isStream = wantsStream(exchange);
        if (!isStream) {
            exchange.requireAcceptJson();
        }
        Query query = exchange.query();
        ServiceFilter filter = ServiceFilter.of(query);
        boolean wantsChanges = query.flag("changes");
        long since = query.number("since", -1, 0, Long.MAX_VALUE);
        long waitMs = query.number("waitMs", 0, 0, MAX_WAIT_MS);
        long maxStaleMs = query.finishWithMaxStaleMs();
        Name name = exchange.nameBelow(DIRECTORY);
        if (isStream) {
            if (waitMs > 0) {
                throw Replies.badField("waitMs", "waitMs needs Accept: application/json; a stream always waits");
            }
            long seen = lastEventId(exchange, since);
            new ServiceStream(exchange, view, name, filter, wantsChanges, seen).start(maxStaleMs);
        } else {
            if (since < 0 && waitMs > 0) {
                throw Replies.badField("waitMs", "waitMs needs since, the revision that you have");
            }
            Consumer<Answer> reply = answer -> {
                if (wantsChanges) {
                    // A revision means something only in the cell that it comes from, so the watcher must be able to
                    // tell cells apart.
                    CellData.name(exchange, ((Reply.CellState) answer.reply()).replicas());
                }
                if (wantsChanges && since >= 0) {
                    sendChanges(exchange, answer, name, filter, since);
                } else {
                    sendAll(exchange, answer, name, filter);
                }
            };
            ServiceRead read = ServiceRead.once(exchange, view, name);
            if (since < 0) {
                read.fresh(maxStaleMs, reply);
            } else {
                read.changed(since, exchange.waitMs(waitMs), maxStaleMs, reply);
            }
        }
    }

    private void sendChanges(Exchange exchange, Answer answer, Name name, ServiceFilter filter, long since) {
        ServiceChanges changes =
                ServiceChanges.of(view, name, since, filter, exchange.caller().principal());
        if (changes == null) {
            sendAll(exchange, answer, name, filter);
        } else {
            exchange.sendJson(200, answer, json -> changes.writeFields(json, name, answer.revision()));
        }
    }

    private void sendAll(Exchange exchange, Answer answer, Name name, ServiceFilter filter) {
        String principal = exchange.caller().principal();
        List<Registered> wanted = filter.of(view.instances(name, principal));
        if (filter.equals(ServiceFilter.UP)) {
            exchange.sendJson(200, answer, encoded.service(name, wanted, answer.revision()));
            return;
        }
        ServiceJson.checkSize(wanted);
        exchange.sendJson(200, answer, json -> {
            ServiceJson.service(json, name, wanted, answer.revision());
            if (filter.status() == null) {
                JsonText.texts(json, "absentDrains", view.absentDrains(name, principal));
            }
        });
    }

    /** Whether the client prefers a stream to JSON. */
    private static boolean wantsStream(Exchange exchange) {
        String accept = exchange.accept();
        return exchange.method().equals(HttpMethod.GET)
                && exchange.hasOwnConnection()
                && Accept.quality(accept, SentEvent.STREAM_TYPE) > Accept.quality(accept, JSON);
    }

    private static long lastEventId(Exchange exchange, long since) {
        String id = exchange.events().lastEventId();
        return id == null || id.isEmpty() ? since : Numbers.parse(id, "header:Last-Event-ID", 0, Long.MAX_VALUE);
    }
}
