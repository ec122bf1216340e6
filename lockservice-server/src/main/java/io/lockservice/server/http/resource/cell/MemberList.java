package io.lockservice.server.http.resource.cell;

import io.lockservice.api.Answer;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.Input;
import io.lockservice.server.http.exchange.CellIncarnations;
import io.lockservice.server.http.exchange.EventSource;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.request.Fingerprint;
import io.lockservice.server.http.request.Query;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * {@code GET /v1/cell/replicas}: the addresses of the members, at once or when they have changed. Every client keeps such a request
 * waiting, so the replica answers from its own state and needs no share of the watches. A client may use any address in the list, so
 * observers are only counted.
 *
 * <p>Threading: the event loop of the requests.
 */
public final class MemberList {
    private static final long MAX_WAIT_MS = 60_000;

    /** A change of members has no event, so one timer looks for all waiting requests. */
    private static final long POLL_INTERVAL_MS = 250;

    /** Clients use the first of their addresses that answers here, so an observer that is further behind refuses. */
    private static final long BEHIND_MS = 5_000;

    private final Set<Wait> waits = new LinkedHashSet<>();
    private boolean isLooking;

    public void show(Exchange exchange) {
        Query query = exchange.query();
        String known = query.text("known");
        long waitMs = exchange.waitMs(query.number("waitMs", 0, 0, MAX_WAIT_MS));
        query.finish();
        EventSource source = exchange.events();
        if (waitMs > 0 && known != null && known.equals(tag(source.replicas()))) {
            waits.add(new Wait(exchange, source, known, waitMs));
            scheduleCheck(source);
        } else {
            reply(exchange, source);
        }
    }

    private void scheduleCheck(EventSource source) {
        if (!isLooking && !waits.isEmpty()) {
            isLooking = true;
            source.after(POLL_INTERVAL_MS, () -> {
                isLooking = false;
                String now = tag(source.replicas());
                waits.stream().filter(wait -> !wait.known.equals(now)).toList().forEach(Wait::end);
                scheduleCheck(source);
            });
        }
    }

    private static void reply(Exchange exchange, EventSource source) {
        if (source.isObserver() && source.isBehind(BEHIND_MS)) {
            throw new ProblemException(
                    ProblemCode.NO_LEADER, "this observer is cut off or far behind; ask another replica");
        }
        source.confirm(
                new Request.GetCell(),
                Input.Called.LINEARIZABLE,
                Reply.CellState.class,
                (answer, cell) -> send(exchange, answer, cell.replicas()),
                exchange::fail);
    }

    private static void send(Exchange exchange, Answer answer, List<Reply.ReplicaState> replicas) {
        CellIncarnations.name(exchange, replicas);
        List<Reply.ReplicaState> listed =
                replicas.stream().filter(each -> !each.observes()).toList();
        exchange.sendJson(200, answer, json -> {
            json.writeStringProperty("tag", tag(replicas));
            CellResource.leader(json, answer);
            JsonText.objects(json, "replicas", listed, CellResource::address);
            json.writeNumberProperty("observerCount", replicas.size() - listed.size());
            json.writeBooleanProperty("observer", exchange.events().isObserver());
        });
    }

    /** All replicas have the same tag, because a proxy may send each request to another one. */
    private static String tag(List<Reply.ReplicaState> replicas) {
        Fingerprint hash = new Fingerprint();
        replicas.forEach(each -> hash.add(each.id() + " " + each.incarnation() + " " + each.host() + " " + each.http()
                + (each.observes() ? " observer" : "")));
        return HexFormat.of().toHexDigits(hash.value());
    }

    private final class Wait {
        private final Exchange exchange;
        private final EventSource source;
        private final String known;
        private final Runnable endTimer;

        Wait(Exchange exchange, EventSource source, String known, long waitMs) {
            this.exchange = exchange;
            this.source = source;
            this.known = known;
            this.endTimer = source.after(waitMs, this::end);
            source.whenGone(this::forget);
        }

        void end() {
            forget();
            exchange.guard(() -> reply(exchange, source));
        }

        private void forget() {
            waits.remove(this);
            endTimer.run();
        }
    }
}
