package io.lockservice.server.http.resource.event;

import io.lockservice.api.Name;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Request;
import io.lockservice.api.event.EventPosition;
import io.lockservice.server.driver.ReplicaView;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.SentEvent;
import io.lockservice.server.http.request.Accept;
import io.lockservice.server.http.request.Numbers;
import io.lockservice.server.http.request.Query;
import io.lockservice.server.http.resource.Replies;
import org.jspecify.annotations.Nullable;

/** {@code GET /v1/events}: events from the state of the replica that gets the request. */
public final class EventsResource {
    private static final long MAX_WAIT_MS = 60_000;

    /** About how many events are read at a time. A stream reads the next ones after these are sent. */
    private static final int LIMIT = 500;

    private static final String JSON = "application/json";

    private final SharedReads reads;

    public EventsResource(ReplicaView replica) {
        reads = new SharedReads(replica);
    }

    public void get(Exchange exchange) {
        Query query = exchange.query();
        String text = query.text("name");
        boolean recursive = query.flag("recursive");
        long since = query.number("since", -1, 0, Long.MAX_VALUE);
        long waitMs = query.number("waitMs", -1, 0, MAX_WAIT_MS);
        boolean content = query.flag("content");
        boolean push = query.flag("push");
        query.finish();
        if (text == null) {
            throw Replies.badField(
                    "name", "name the node, as in ?name=/ls/local/app; recursive=true adds everything below");
        }
        Name name = exchange.name(text);
        double asStream = exchange.hasOwnConnection() ? Accept.quality(exchange.accept(), SentEvent.STREAM_TYPE) : 0;
        double asJson = Accept.quality(exchange.accept(), JSON);
        if (asStream == 0 && asJson == 0) {
            throw notAcceptable(exchange);
        }
        boolean isStream = asStream > 0 && waitMs < 0 && asStream >= asJson;
        if (!isStream && asJson == 0) {
            throw Replies.badField("waitMs", "waitMs needs Accept: " + JSON + "; a stream always waits");
        }
        if (isStream && (content || push)) {
            throw Replies.badField(content ? "content" : "push", "only a poll takes content and push; add waitMs");
        }
        EventPosition from = since < 0 ? null : EventPosition.after(since);
        if (isStream) {
            EventPosition last = lastEventId(exchange.events().lastEventId());
            Request.ReadEvents what = new Request.ReadEvents(name, recursive, last == null ? from : last, LIMIT);
            new EventStream(exchange, what).start();
        } else {
            Request.ReadEvents what = new Request.ReadEvents(name, recursive, from, LIMIT);
            EventPoll.Wishes wishes = new EventPoll.Wishes(exchange.waitMs(Math.max(0, waitMs)), content, push);
            new EventPoll(exchange, reads, what, wishes).start();
        }
    }

    private static ProblemException notAcceptable(Exchange exchange) {
        return new ProblemException(
                ProblemCode.NOT_ACCEPTABLE,
                exchange.hasOwnConnection()
                        ? "events come as " + SentEvent.STREAM_TYPE + " or as " + JSON + ": accept one of them"
                        : "a channel carries no stream: poll with waitMs and push=true, and accept " + JSON
                                + ", or ask for the stream by HTTP");
    }

    /**
     * Parses the {@code id} of an event, {@code <revision>-<index>}. {@code <revision>} alone means after all events of
     * that revision.
     */
    private static @Nullable EventPosition lastEventId(@Nullable String id) {
        if (id == null || id.isEmpty()) {
            return null;
        }
        String field = "header:Last-Event-ID";
        int dash = id.indexOf('-');
        return dash < 0
                ? EventPosition.after(Numbers.parse(id, field, 0, Long.MAX_VALUE))
                : new EventPosition(Numbers.parse(id.substring(0, dash), field, 0, Long.MAX_VALUE), (int)
                        Numbers.parse(id.substring(dash + 1), field, 0, Integer.MAX_VALUE));
    }
}
