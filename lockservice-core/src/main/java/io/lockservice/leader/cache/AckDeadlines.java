package io.lockservice.leader.cache;

import io.lockservice.leader.session.Leases;
import io.lockservice.leader.step.Deadlines;
import io.lockservice.leader.step.StepBudget;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Requires caching sessions to acknowledge certain events within one lease. Otherwise keep-alives no longer extend their leases (Burrows,
 * section 2.8), so a write waits for two leases at most.
 */
final class AckDeadlines {
    private record Expected(long seq, long untilNanos) {}

    private final Leases leases;

    /** The events that each session has to acknowledge, oldest first. */
    private final Map<String, ArrayDeque<Expected>> bySession = new HashMap<>();

    /** When the oldest event of each session is overdue. */
    private final Deadlines<String> deadlines = new Deadlines<>();

    AckDeadlines(Leases leases) {
        this.leases = leases;
    }

    void add(String session, long seq, long nowNanos) {
        long untilNanos = nowNanos + leases.leaseMs(session) * 1_000_000;
        ArrayDeque<Expected> of = bySession.computeIfAbsent(session, _ -> new ArrayDeque<>(1));
        if (of.isEmpty()) {
            deadlines.put(session, untilNanos);
        }
        of.add(new Expected(seq, untilNanos));
    }

    /** The session has acknowledged its events up to {@code acknowledged}. */
    void heard(String session, long acknowledged, long nowNanos) {
        ArrayDeque<Expected> of = bySession.get(session);
        if (of == null) {
            return;
        }
        while (!of.isEmpty() && of.getFirst().seq() <= acknowledged) {
            of.remove();
        }
        if (of.isEmpty()) {
            ended(session);
        } else {
            deadlines.put(session, of.getFirst().untilNanos());
        }
        leases.suspend(session, !of.isEmpty() && of.getFirst().untilNanos() - nowNanos <= 0);
    }

    void tick(long nowNanos, StepBudget.Share share) {
        deadlines.takeDue(nowNanos, share).forEach(session -> leases.suspend(session, true));
    }

    void ended(String session) {
        bySession.remove(session);
        deadlines.remove(session);
    }

    boolean isEmpty() {
        return bySession.isEmpty();
    }
}
