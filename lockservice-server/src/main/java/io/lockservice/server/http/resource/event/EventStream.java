package io.lockservice.server.http.resource.event;

import io.lockservice.api.Answer;
import io.lockservice.api.Problem;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.codec.ReplySize;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.EventPosition;
import io.lockservice.server.http.exchange.EventSource;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.exchange.ReplyTurn;
import io.lockservice.server.http.json.EventJson;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.json.SentEvent;
import io.lockservice.server.http.transport.ReplyStream;
import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;

/**
 * Sends events as server-sent events (WHATWG HTML, section 9.2). Reads the next events only after the client has
 * received the previous ones, so nothing is queued for a slow client. If the cell has already dropped the events that
 * the client needs next, the stream ends. Not thread-safe.
 */
final class EventStream {
    private final EventSource source;
    private final EventCursor cursor;
    private final ReplyTurn turn;
    private @Nullable ReplyStream out;
    private Runnable endWatch = () -> {};
    private Runnable endTimer = () -> {};

    private boolean gone;

    EventStream(Exchange exchange, Request.ReadEvents what) {
        this.source = exchange.events();
        this.cursor = new EventCursor(what);
        this.turn = exchange.turn();
    }

    void start() {
        turn.watches(problem -> refused(null, problem));
        turn.repeatWith(this::ask);
        source.whenGone(this::end);
        // Watch before the first read, so that no event in between is missed.
        endWatch = source.watch(cursor.next(), this::happened);
        read();
    }

    private void happened(long revision) {
        cursor.happened(revision);
        read();
    }

    private void read() {
        boolean isFull = out != null && out.isFull();
        if (!isFull && !gone && cursor.beginsRead()) {
            ask();
        }
    }

    private void ask() {
        source.read(cursor.next(), Reply.EventPage.class, this::seen, this::refused);
    }

    private void seen(Answer answer, Reply.EventPage page) {
        if (gone || (!page.events().isEmpty() && turn.mustWait(ReplySize.of(page)))) {
            return;
        }
        turn.end();
        ReplyStream to = out == null ? open(answer, page) : out;
        cursor.seen(page);
        if (!page.events().isEmpty()) {
            Buffer text = Buffer.buffer();
            page.events().forEach(event -> append(text, event));
            to.write(text);
        }
        if (cursor.hasMore()) {
            read();
        }
    }

    private ReplyStream open(Answer answer, Reply.EventPage page) {
        ReplyStream opened = source.stream(answer, SentEvent.STREAM_TYPE);
        out = opened;
        opened.onDrain(this::read);
        endTimer = source.every(SentEvent.AWAKE_EVERY_MS, () -> {
            if (!opened.isFull()) {
                opened.write(SentEvent.awake());
            }
        });
        EventPosition after = cursor.next().after();
        long revision = after == null ? page.end().revision() : after.revision();
        Buffer ready = JsonText.object(json -> json.writeNumberProperty("revision", revision));
        Buffer text = Buffer.buffer("event: ready\n");
        if (after == null) {
            // A client that loses the stream before the first event continues from here.
            text.appendString("id: " + revision + "\n");
        }
        opened.write(text.appendString("data: ").appendBuffer(ready).appendString("\n\n"));
        return opened;
    }

    private static void append(Buffer text, Event event) {
        SentEvent.append(
                text,
                event.revision() + "-" + event.index(),
                event.type().label(),
                json -> EventJson.fields(json, event));
    }

    /** Refuses the stream if it has not begun. Otherwise the next events are no longer kept, so the stream ends. */
    private void refused(@Nullable Answer answer, Problem problem) {
        end();
        source.refuseStream(answer, problem);
    }

    private void end() {
        gone = true;
        endWatch.run();
        endTimer.run();
    }
}
