package io.lockservice.server.http.resource.service;

import io.lockservice.api.Answer;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.server.http.exchange.EventSource;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.exchange.ReplyTurn;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.json.SentEvent;
import io.lockservice.server.http.transport.ReplyStream;
import io.lockservice.server.registry.Registered;
import io.lockservice.server.registry.ServiceView;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends a service as server-sent events: all its instances at first, and after each change all of them again, or only the changes. Nothing
 * is queued for a slow client. Its next event shows the instances at that time. Not thread-safe.
 */
final class ServiceStream {
    /** Pause between two events, in milliseconds. It combines the changes of a service that changes all the time. */
    private static final long MIN_GAP_MS = 100;

    private final EventSource source;
    private final ServiceView view;
    private final String principal;
    private final Name name;
    private final ServiceRead read;
    private final ReplyTurn turn;
    private final ServiceFilter filter;
    private final boolean wantsChanges;
    private long since;
    private @Nullable ReplyStream out;
    private @Nullable List<Registered> sent;
    private @Nullable Runnable endPause;
    private boolean asking;
    private boolean gone;

    /** {@code since} is the last revision that the client has seen, or negative if there is none. */
    ServiceStream(
            Exchange exchange, ServiceView view, Name name, ServiceFilter filter, boolean wantsChanges, long since) {
        this.source = exchange.events();
        this.view = view;
        this.principal = exchange.caller().principal();
        this.name = name;
        this.filter = filter;
        this.wantsChanges = wantsChanges;
        this.since = since;
        this.read = new ServiceRead(exchange, view, name, this::failed);
        this.turn = exchange.turn();
        turn.watches(problem -> failed(null, problem));
        source.whenGone(this::end);
    }

    /** Sends the instances, unless the service has not changed after {@code since}. Then continues with each change. */
    void start(long maxStaleMs) {
        asking = true;
        read.fresh(maxStaleMs, this::seen);
    }

    private void next() {
        endPause = null;
        boolean isFull = out != null && out.isFull();
        if (!asking && !isFull && !gone) {
            asking = true;
            read.changed(since, SentEvent.AWAKE_EVERY_MS, Long.MAX_VALUE, this::seen);
        }
    }

    private void seen(Answer answer) {
        if (gone) {
            return;
        }
        // A stream begins with the whole list, because its client cannot tell whether this is the cell that it knew.
        ServiceChanges changes =
                wantsChanges && out != null ? ServiceChanges.of(view, name, since, filter, principal) : null;
        if (changes != null) {
            send(
                    answer,
                    null,
                    changes.isEmpty()
                            ? SentEvent.awake()
                            : event(answer, "changes", json -> changes.writeFields(json, name, answer.revision())));
        } else {
            sendAll(answer);
        }
    }

    private void sendAll(Answer answer) {
        boolean mustSend = wantsChanges && out == null;
        // A revision that this replica has not reached comes from an earlier cell that this one has replaced or, if the
        // request allows stale data, from a replica that is ahead.
        boolean isNews = mustSend || since < 0 || since > answer.revision() || view.hasChangedSince(name.leaf(), since);
        if (turn.mustWait(isNews ? ServiceJson.estimate(view.size(name), filter) : 0)) {
            return;
        }
        List<Registered> now = filter.of(view.instances(name, principal));
        Problem tooLarge = ServiceJson.tooLarge(now);
        if (tooLarge != null) {
            failed(answer, tooLarge);
        } else if (isNews && !now.equals(sent)) {
            send(
                    answer,
                    now,
                    event(
                            answer,
                            "instances",
                            json -> ServiceJson.service(json, name, now, filter, answer.revision())));
        } else {
            // Also sent if only instances without the tag have changed, so that the client sees that it is connected.
            send(answer, sent, SentEvent.awake());
        }
    }

    /** {@code known} is the whole list that the client has afterwards, or null if it gets only changes. */
    private void send(Answer answer, @Nullable List<Registered> known, Buffer text) {
        if (turn.mustWait(text.length())) {
            return;
        }
        turn.end();
        asking = false;
        since = answer.revision();
        sent = known;
        endPause = source.after(MIN_GAP_MS, this::next);
        (out == null ? open(answer) : out).write(text);
    }

    private ReplyStream open(Answer answer) {
        ReplyStream opened = source.stream(answer, SentEvent.STREAM_TYPE);
        out = opened;
        opened.onDrain(() -> {
            if (endPause == null) {
                next();
            }
        });
        return opened;
    }

    private static Buffer event(Answer answer, String type, JsonText.Writing fields) {
        Buffer text = Buffer.buffer();
        SentEvent.append(text, Long.toString(answer.revision()), type, fields);
        return text;
    }

    /** If the stream has begun, ends it with the problem, and the client reconnects. Otherwise refuses the stream. */
    private void failed(@Nullable Answer answer, Problem problem) {
        end();
        source.refuseStream(answer, problem);
    }

    private void end() {
        gone = true;
        read.end();
        if (endPause != null) {
            endPause.run();
        }
    }
}
