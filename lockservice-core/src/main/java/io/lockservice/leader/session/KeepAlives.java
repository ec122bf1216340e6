package io.lockservice.leader.session;

import io.lockservice.api.Problem;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.codec.ReplySize;
import io.lockservice.api.event.SessionEvent;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.check.Check;
import io.lockservice.leader.call.CallKey;
import io.lockservice.leader.call.PendingCall;
import io.lockservice.leader.call.PendingCalls;
import io.lockservice.leader.step.Deadlines;
import io.lockservice.leader.step.Duty;
import io.lockservice.leader.step.DutyHost;
import io.lockservice.leader.step.ReadIndex;
import io.lockservice.leader.step.StepBudget;
import io.lockservice.request.ImplicitSession;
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
 * the outcome, so that no client is told that its session has ended while it has not. It also waits until the note of the lease is
 * dropped, see {@link TimerNotes}.
 */
public final class KeepAlives implements Duty {
    /** Maximum number of events per answer. The rest follows once the client has acknowledged these. */
    private static final int EVENTS_AT_ONCE = 100;

    /**
     * Maximum number of waiting keep-alives of one session; a further one ends the oldest. A client needs one, but the leader may
     * not know yet that earlier ones were given up.
     */
    public static final int WAITING_IN_A_SESSION = 4;

    /** {@code acknowledges}: whether the client acknowledges events. */
    private record Parked(
            RequestId requestId, String principal, String session, boolean acknowledges, long arrivedNanos) {}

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
    private final ReadIndex readIndex;
    private final PendingCalls pending;
    private final PendingCalls.Stage<Parked> parked;
    private final StepBudget.Share share;
    private final Deadlines<CallKey> deadlines = new Deadlines<>();
    private final Map<String, OfSession> bySession = new HashMap<>();

    public KeepAlives(
            DutyHost host,
            Leases leases,
            StateMachine state,
            Acknowledgements acknowledgements,
            ReadIndex readIndex,
            PendingCalls pending,
            StepBudget budget) {
        this.host = host;
        this.leases = leases;
        this.state = state;
        this.acknowledgements = acknowledgements;
        this.readIndex = readIndex;
        this.pending = pending;
        // To answer a cancelled keep-alive would renew the lease of a client that may be dead.
        this.parked = pending.stage(PendingCalls.Phase.KEEP_ALIVE, this::unpark);
        this.share = budget.share(StepBudget.Cost.CALL);
    }

    /** Handles a keep-alive that has arrived at {@code nowNanos}, once this replica is known to have led then. */
    public void arrived(PendingCall call, long nowNanos) {
        Request.KeepAlive keepAlive = (Request.KeepAlive) call.call().request();
        RequestId requestId = call.requestId();
        String session = keepAlive.session();
        if (pending.contains(call.key())) {
            return;
        } else if (!state.isAlive(session)) {
            host.answer(requestId, new Reply.Failed(Problem.sessionExpired(session)));
            return;
        }
        long sent = acknowledgements.possiblySent(session);
        if (keepAlive.ack() > sent) {
            host.answer(
                    requestId,
                    new Reply.Failed(Problem.badField(
                            "ack", "no event with this seq was sent to the session; the last one sent is " + sent)));
            return;
        }
        acknowledgements.heard(session, keepAlive.ack());
        if (ImplicitSession.is(session)) {
            // The whole lease begins only here, so a grant to a caller that has gone soon ends.
            leases.lengthen(session, state.leaseMsOf(Check.present(state.session(session), "it is alive")));
        }
        leases.renew(session, nowNanos);
        boolean acknowledges = keepAlive.ack() != Request.KeepAlive.NO_ACK;
        Parked entry = new Parked(requestId, call.call().principal(), session, acknowledges, nowNanos);
        if (hasNews(session, acknowledges) && !leases.awaitsLog(session)) {
            answer(entry, nowNanos);
            return;
        }
        OfSession known = ofSession(session, nowNanos);
        long answerNanos = Math.min(call.waitEndNanos(), known.answerByNanos);
        if (answerNanos <= nowNanos && !leases.awaitsLog(session)) {
            answer(entry, nowNanos);
            return;
        }
        if (known.waiting.size() >= WAITING_IN_A_SESSION) {
            releaseNow(known.waiting.iterator().next(), nowNanos);
        }
        CallKey key = call.key();
        parked.add(call, entry);
        known.waiting.add(key);
        if (!leases.awaitsLog(session)) {
            deadlines.put(key, answerNanos);
        }
    }

    /**
     * Whether the session has events to send. A client that never acknowledges does not get the same events again at
     * once, since it would then send keep-alives without a pause.
     */
    private boolean hasNews(String session, boolean acknowledges) {
        return !state.sessionEvents(session, behind(session, acknowledges), 1).isEmpty();
    }

    private long behind(String session, boolean acknowledges) {
        long acknowledged = acknowledgements.acknowledged(session);
        return acknowledges ? acknowledged : Math.max(acknowledged, acknowledgements.sent(session));
    }

    /** The waiting keep-alives of a session. */
    public List<CallKey> of(String session) {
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
    public void told(String session, long leftMs, long nowNanos) {
        // Slightly less than half of that time, to allow for the way to the client.
        ofSession(session, nowNanos).answerByNanos = nowNanos + leftMs * 1_000_000 / 16 * 7;
    }

    @Override
    public void tick(long nowNanos) {
        deadlines.takeDue(nowNanos, share).forEach(key -> release(key, nowNanos));
    }

    /** Answers a waiting keep-alive as soon as this replica is known to lead. */
    public void release(CallKey key, long nowNanos) {
        readIndex.whenCurrent(nowNanos, () -> releaseNow(key, nowNanos));
    }

    /** Does nothing while the answer must wait for a command. */
    private void releaseNow(CallKey key, long nowNanos) {
        Parked entry = parked.find(key);
        if (entry == null || leases.awaitsLog(entry.session())) {
            return;
        }
        unpark(key);
        leases.renew(entry.session(), nowNanos);
        answer(entry, nowNanos);
    }

    public void ended(String session) {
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

    @Override
    public long nanosUntilDue(long nowNanos) {
        return deadlines.nanosUntilDue(nowNanos);
    }

    private void answer(Parked entry, long nowNanos) {
        String session = entry.session();
        boolean acknowledges = entry.acknowledges();
        List<SessionEvent> events = state.sessionEvents(session, behind(session, acknowledges), EVENTS_AT_ONCE);
        if (events.isEmpty()) {
            events = state.sessionEvents(session, acknowledgements.acknowledged(session), EVENTS_AT_ONCE);
        }
        events = fitting(events);
        if (!events.isEmpty()) {
            acknowledgements.sent(session, events.getLast().seq());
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
