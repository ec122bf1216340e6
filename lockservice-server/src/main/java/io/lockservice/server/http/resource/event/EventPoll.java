package io.lockservice.server.http.resource.event;

import io.lockservice.api.Answer;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.Input;
import io.lockservice.server.http.exchange.CellData;
import io.lockservice.server.http.exchange.EventSource;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.EventJson;
import io.lockservice.server.http.json.JsonText;

/** A long poll for events. Replies once there are events, or when the wait times out. Not thread-safe. */
final class EventPoll {
    private final Exchange exchange;
    private final EventSource source;
    private final long waitMs;
    private final EventCursor cursor;
    private Runnable endWatch = () -> {};
    private Runnable endTimer = () -> {};

    private boolean timeIsOver;

    EventPoll(Exchange exchange, Request.ReadEvents what, long waitMs) {
        this.exchange = exchange;
        this.source = exchange.events();
        this.cursor = new EventCursor(what);
        this.waitMs = waitMs;
    }

    void start() {
        timeIsOver = waitMs == 0;
        if (!timeIsOver) {
            // Watch before the first read, so that no event in between is missed.
            endWatch = source.watch(cursor.next(), this::happened);
            endTimer = source.after(waitMs, this::timeIsOver);
            source.whenGone(this::end);
        }
        read();
    }

    private void happened(long revision) {
        cursor.happened(revision);
        read();
    }

    private void timeIsOver() {
        timeIsOver = true;
        read();
    }

    private void read() {
        if (cursor.beginsRead()) {

            long maxStaleMs = timeIsOver && waitMs > 0 ? Input.Called.LINEARIZABLE : Long.MAX_VALUE;
            source.confirm(cursor.next(), maxStaleMs, Reply.EventPage.class, this::seen, (answer, problem) -> {
                end();
                exchange.fail(answer, problem);
            });
        }
    }

    private void seen(Answer answer, Reply.EventPage page) {

        cursor.seen(page);
        if (!page.events().isEmpty() && !page.end().equals(page.end().wholeRevision())) {
            end();
            exchange.fail(answer, tooMany(page.end().revision()));
        } else if (!page.events().isEmpty() || (timeIsOver && page.complete())) {
            end();
            CellData.name(exchange, source.replicas());
            exchange.sendJson(200, answer, json -> {
                JsonText.objects(json, "events", page.events(), EventJson::fields);
                json.writeNumberField("revision", page.end().revision());
            });
        } else if (cursor.hasMore()) {
            read();
        }
    }

    /** A poll continues only after whole revisions. Clients already know how to go on when they have missed events. */
    private static Problem tooMany(long revision) {
        return new Problem(
                ProblemCode.COMPACTED,
                "the events of revision " + revision
                        + " do not fit into one reply; read the current state, and continue from the revision of that answer, or use a stream",
                new Problem.Compacted(revision));
    }

    private void end() {
        endWatch.run();
        endTimer.run();
    }
}
