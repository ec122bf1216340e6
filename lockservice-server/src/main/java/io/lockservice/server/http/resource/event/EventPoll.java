package io.lockservice.server.http.resource.event;

import io.lockservice.api.Answer;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.Input;
import io.lockservice.server.http.exchange.CellIncarnations;
import io.lockservice.server.http.exchange.EventSource;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.exchange.ReplyTurn;
import org.jspecify.annotations.Nullable;

/**
 * A long poll for events. Replies once there are events, or when the wait times out. A poll that pushes sends events as interim replies
 * and waits on. Events for which its channel has no room end it, so a slow client costs nothing but its next request. Not thread-safe.
 */
final class EventPoll {
    /** The leader has answered for this replica, which lacks the contents of the events. */
    private static final Problem BEHIND =
            new Problem(ProblemCode.TOO_STALE, "this replica is behind its leader; ask another one");

    private final Exchange exchange;
    private final EventSource source;
    private final SharedReads reads;
    private final Wishes wishes;
    private final EventCursor cursor;
    private Runnable endWatch = () -> {};
    private Runnable endTimer = () -> {};

    private boolean timeIsOver;

    /** How long the poll lasts, whether events have the contents of files, and whether they are pushed. */
    record Wishes(long waitMs, boolean content, boolean push) {}

    EventPoll(Exchange exchange, SharedReads reads, Request.ReadEvents what, Wishes wishes) {
        this.exchange = exchange;
        this.source = exchange.events();
        this.cursor = new EventCursor(what);
        this.reads = reads;
        this.wishes = wishes;
    }

    void start() {
        exchange.turn().watches(problem -> fail(null, problem));
        exchange.turn().repeatWith(this::ask);
        timeIsOver = wishes.waitMs() == 0;
        if (!timeIsOver) {
            // Watch before the first read, so that no event in between is missed.
            endWatch = source.watch(cursor.next(), this::happened);
            endTimer = source.after(wishes.waitMs(), this::timeIsOver);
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
            ask();
        }
    }

    private void ask() {
        long maxStaleMs = timeIsOver && wishes.waitMs() > 0 ? Input.Called.LINEARIZABLE : Long.MAX_VALUE;
        reads.read(source, cursor.next(), wishes.content(), maxStaleMs, this::seen, this::fail);
    }

    private void seen(EventBatch batch) {
        Answer answer = batch.answer();
        Reply.EventPage page = batch.page();
        boolean hasEvents = !page.events().isEmpty();
        boolean isDue = hasEvents || (timeIsOver && page.complete());
        ReplyTurn turn = exchange.turn();
        if (isDue && (turn.mustWait(batch.bytes()) || turn.mustWait(batch.json().length()))) {
            return;
        }
        cursor.seen(page);
        if (hasEvents && !page.end().equals(page.end().wholeRevision())) {
            fail(answer, tooMany(page.end().revision()));
        } else if (hasEvents && wishes.content() && answer.replica() != source.replicaId()) {
            fail(answer, BEHIND);
        } else if (isDue) {
            send(batch);
        } else {
            readOn();
        }
    }

    private void send(EventBatch batch) {
        CellIncarnations.name(exchange, source.replicas());
        if (wishes.push() && !timeIsOver && source.sendInterim(batch.answer(), batch.json())) {
            readOn();
        } else {
            end();
            exchange.sendJson(200, batch.answer(), batch.json());
        }
    }

    private void readOn() {
        if (cursor.hasMore()) {
            read();
        }
    }

    private void fail(@Nullable Answer answer, Problem problem) {
        end();
        exchange.fail(answer, problem);
    }

    /** A poll continues only after whole revisions. Clients already know how to go on when they have missed events. */
    private static Problem tooMany(long revision) {
        return new Problem(
                ProblemCode.COMPACTED,
                "the events of revision " + revision
                        + " do not fit into one response; read the current state, and continue from the revision of that response,"
                        + " or use a stream",
                new Problem.Compacted(revision));
    }

    private void end() {
        endWatch.run();
        endTimer.run();
    }
}
