package io.lockservice.leader;

import io.lockservice.api.Problem;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.codec.ReplySize;
import io.lockservice.api.event.SessionEvent;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.repeat.RequestId;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keep-alives that wait for their answer (Burrows, section 2.8). The lease is renewed when a keep-alive arrives and
 * again when it is answered. The answer is sent as soon as there is an event for the session, and early enough to
 * arrive before half of the lease time last reported to the client has passed. If this leader has not reported a lease
 * time to the client yet, it answers at once. If the end of the session is already proposed, the keep-alive waits for
 * the outcome, so that no client is told that its session has ended while it has not.
 */
final class KeepAlives {
    /** Maximum number of events per answer. The rest follows once the client has acknowledged these. */
    private static final int EVENTS_AT_ONCE = 100;

    /**
     * Maximum number of waiting keep-alives of one session; a further one ends the oldest. A client needs one, but the leader may
     * not know yet that earlier ones were given up.
     */
    static final int WAITING_IN_A_SESSION = 4;

    /** {@code says} is whether the client acknowledges events. */
    private record Parked(RequestId requestId, String principal, String session, boolean says, long arrivedNanos) {}

    /** Lives as long as its session, so that a keep-alive leaves little for the garbage collector to copy. */
    private static final class OfSession {
        /** Hardly any session has more than one. */
        final Set<CallKey> waiting = new LinkedHashSet<>(1);

        /** When the next answer has to be sent. */
        long answerByNanos;
    }

    private final DutyHost host;
    private final Leases leases;
    private final StateMachine state;
    private final Acknowledgements acknowledgements;
    private final Map<CallKey, Parked> parked = new HashMap<>();
    private final Deadlines<CallKey> deadlines = new Deadlines<>();
    private final Map<String, OfSession> bySession = new HashMap<>();

    KeepAlives(DutyHost host, Leases leases, StateMachine state, Acknowledgements acknowledgements) {
        this.host = host;
        this.leases = leases;
        this.state = state;
        this.acknowledgements = acknowledgements;
    }

    boolean isParked(CallKey key) {
        return parked.containsKey(key);
    }

    /** Handles a keep-alive of a living session, at a moment when this replica is known to lead. */
    void arrived(RequestId requestId, String principal, Request.KeepAlive keepAlive, long waitLeftMs, long nowNanos) {
        String session = keepAlive.session();
        long sent = acknowledgements.possiblySent(session);
        if (keepAlive.ack() > sent) {
            host.answer(
                    requestId,
                    new Reply.Failed(Problem.badField(
                            "ack", "no event with this seq was sent to the session; the last one sent is " + sent)));
            return;
        }
        acknowledgements.heard(session, keepAlive.ack());
        leases.renew(session, nowNanos);
        boolean says = keepAlive.ack() != Request.KeepAlive.NO_ACK;
        Parked entry = new Parked(requestId, principal, session, says, nowNanos);
        if (hasNews(session, says) && !leases.isEnding(session)) {
            answer(entry, nowNanos);
            return;
        }
        OfSession known = ofSession(session, nowNanos);
        long answerNanos = Math.min(nowNanos + waitLeftMs * 1_000_000, known.answerByNanos);
        if (answerNanos <= nowNanos && !leases.isEnding(session)) {
            answer(entry, nowNanos);
            return;
        }
        if (known.waiting.size() >= WAITING_IN_A_SESSION) {
            release(known.waiting.iterator().next(), nowNanos);
        }
        CallKey key = CallKey.of(requestId);
        parked.put(key, entry);
        known.waiting.add(key);
        if (!leases.isEnding(session)) {
            deadlines.put(key, answerNanos);
        }
    }

    /**
     * Whether the session has events to send. A client that never acknowledges does not get the same events again at
     * once, since it would then send keep-alives without a pause.
     */
    private boolean hasNews(String session, boolean says) {
        return !state.sessionEvents(session, behind(session, says), 1).isEmpty();
    }

    private long behind(String session, boolean says) {
        long takenIn = acknowledgements.takenIn(session);
        return says ? takenIn : Math.max(takenIn, acknowledgements.sent(session));
    }

    /** The waiting keep-alives of a session. */
    List<CallKey> of(String session) {
        OfSession known = bySession.get(session);
        return known == null ? List.of() : List.copyOf(known.waiting);
    }

    private OfSession ofSession(String session, long nowNanos) {
        OfSession known = bySession.get(session);
        if (known == null) {
            known = new OfSession();
            known.answerByNanos = nowNanos;
            bySession.put(session, known);
        }
        return known;
    }

    /** Records that the client was told that {@code leftMs} of its lease are left. */
    void told(String session, long leftMs, long nowNanos) {
        // Slightly less than half of that time, to allow for the way to the client.
        ofSession(session, nowNanos).answerByNanos = nowNanos + leftMs * 1_000_000 / 16 * 7;
    }

    /**
     * Removes and returns the next keep-alives whose wait is over. The caller answers them once this replica is known to
     * lead.
     */
    List<CallKey> takeDue(long nowNanos) {
        return deadlines.takeDue(nowNanos, Backlog.AT_ONCE);
    }

    /**
     * Answers a keep-alive, at a moment when this replica is known to lead. Does nothing if the session's end is
     * proposed.
     */
    void release(CallKey key, long nowNanos) {
        Parked entry = parked.get(key);
        if (entry == null || leases.isEnding(entry.session())) {
            return;
        }
        unpark(key);
        leases.renew(entry.session(), nowNanos);
        answer(entry, nowNanos);
    }

    /**
     * Drops a keep-alive whose client no longer waits. Answering it would renew the lease of a client that may be dead.
     */
    void gone(CallKey key) {
        unpark(key);
    }

    void ended(String session) {
        OfSession known = bySession.remove(session);
        if (known == null) {
            return;
        }
        for (CallKey key : known.waiting) {
            Parked entry = unpark(key);
            if (entry != null) {
                host.answer(entry.requestId(), new Reply.Failed(Problem.sessionExpired(session)));
            }
        }
    }

    /** The time until the next keep-alive must be answered, see {@link Deadlines#restNanos}. */
    long restNanos(long nowNanos) {
        return deadlines.restNanos(nowNanos);
    }

    void clear() {
        parked.clear();
        deadlines.clear();
        bySession.clear();
    }

    private void answer(Parked entry, long nowNanos) {
        String session = entry.session();
        boolean says = entry.says();
        List<SessionEvent> events = state.sessionEvents(session, behind(session, says), EVENTS_AT_ONCE);
        if (events.isEmpty()) {
            events = state.sessionEvents(session, acknowledgements.takenIn(session), EVENTS_AT_ONCE);
        }
        events = fitting(events);
        if (!events.isEmpty()) {
            acknowledgements.sent(session, events.get(events.size() - 1).seq());
        }
        long leaseMs = leases.leaseMs(session);
        long leftMs = Math.min(leaseMs, leases.remainingMs(session, nowNanos));
        told(session, leftMs, nowNanos);
        long waitedMs = Math.max(0, nowNanos - entry.arrivedNanos()) / 1_000_000;
        Reply reply = new Reply.KeptAlive(leaseMs, leftMs, events, waitedMs);
        host.answer(entry.requestId(), state.shown(reply, entry.principal()));
    }

    /** The first of the events, up to {@link ReplySize#SESSION_EVENTS_BYTES}. */
    private static List<SessionEvent> fitting(List<SessionEvent> events) {
        int count = 0;
        for (long bytes = 0; count < events.size() && bytes < ReplySize.SESSION_EVENTS_BYTES; count++) {
            bytes += ReplySize.of(events.get(count).notice());
        }
        return count == events.size() ? events : List.copyOf(events.subList(0, count));
    }

    private @Nullable Parked unpark(CallKey key) {
        Parked entry = parked.remove(key);
        deadlines.remove(key);
        OfSession known = entry == null ? null : bySession.get(entry.session());
        if (known != null) {
            known.waiting.remove(key);
        }
        return entry;
    }
}
