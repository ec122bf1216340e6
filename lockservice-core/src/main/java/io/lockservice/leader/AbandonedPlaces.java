package io.lockservice.leader;

import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Command;
import io.lockservice.leader.ProposedCalls.AskedLock;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Entries in lock queues for which no call waits here, such as those that a new leader finds. Usually the origin sends
 * the call again. If it does not do so in time, the entry is withdrawn, so that the lock is not granted to a client
 * that no longer waits.
 */
final class AbandonedPlaces {
    private static final long RETRY_NANOS = 250_000_000;

    private final Proposals proposals;
    /** When the wait of each call ends, or when to check the entry again. */
    private final Deadlines<StateMachine.TimedPlace> deadlines = new Deadlines<>();

    /** When each call should have arrived again, on a clock that stops while this leader is stalled. */
    private final Deadlines<StateMachine.TimedPlace> expected = new Deadlines<>();

    private long heldUpNanos;

    AbandonedPlaces(Proposals proposals) {
        this.proposals = proposals;
    }

    /**
     * Watches an entry for which no call waits here yet. The origin sends the call again within {@code againNanos}, or
     * never.
     */
    void add(StateMachine.TimedPlace place, long againNanos, long nowNanos) {
        deadlines.put(place, nowNanos + place.waitMs() * 1_000_000);
        expected.put(place, nowNanos - heldUpNanos + againNanos);
    }

    /** Reports that this leader was stalled for {@code nanos}, so that no call could arrive. */
    void heldUp(long nanos) {
        heldUpNanos += nanos;
    }

    /** Withdraws the entries that are due and for which {@code abandoned} is true, unless their calls wait for {@code pieces}. */
    void tick(long nowNanos, Predicate<StateMachine.TimedPlace> abandoned, Pieces pieces) {
        Set<StateMachine.TimedPlace> due = new LinkedHashSet<>(deadlines.takeDue(nowNanos, Backlog.AT_ONCE));
        due.addAll(expected.takeDue(nowNanos - heldUpNanos, Backlog.AT_ONCE));
        Set<AskedLock> heldBack = due.isEmpty() ? Set.of() : pieces.askedLocks();
        for (StateMachine.TimedPlace place : due) {
            if (abandoned.test(place)) {
                if (!heldBack.contains(new AskedLock(place.name(), place.session()))) {
                    proposals.propose(new Command.Withdraw(place.name(), place.session(), place.ticket()));
                }
                // Retried until the entry is gone: the proposal is refused if too many commands are waiting.
                deadlines.put(place, nowNanos + RETRY_NANOS);
            }
        }
    }

    /** The time until the next entry must be withdrawn, see {@link Deadlines#restNanos}. */
    long restNanos(long nowNanos) {
        return deadlines.restNanos(nowNanos);
    }

    void clear() {
        deadlines.clear();
        expected.clear();
    }
}
