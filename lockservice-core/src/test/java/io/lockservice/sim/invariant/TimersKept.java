package io.lockservice.sim.invariant;

import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The log ends no session before the time that its client was promised, by a lease or a delayed close. That time counts from the sending of
 * the call, on the fastest clock that the drift bound allows.
 */
public final class TimersKept implements ChosenLog.Reader {
    private final LongSupplier trueNanos;
    private final double fastestRate;
    private final Map<String, Long> promisedNanos = new HashMap<>();
    private final Map<String, Long> endedNanos = new HashMap<>();

    public TimersKept(LongSupplier trueNanos, int driftPercent) {
        this.trueNanos = trueNanos;
        this.fastestRate = 1 + driftPercent / 100.0;
    }

    /** The reply to a call that was sent at {@code sentNanos} gives the session {@code ms}. It may arrive after the session's end. */
    public void promised(String session, long sentNanos, long ms) {
        promisedNanos.merge(session, end(sentNanos, ms), Math::max);
        check(session);
    }

    /** The earliest time at which the session may end. */
    public long promisedNanos(String session) {
        return promisedNanos.getOrDefault(session, 0L);
    }

    /** The client now asks for a close after {@code ms}, which may come before the end of the lease. */
    public void closes(String session, long ms) {
        promisedNanos.merge(session, end(trueNanos.getAsLong(), ms), Math::min);
    }

    private long end(long fromNanos, long ms) {
        return fromNanos + (long) (ms * 1_000_000 / fastestRate);
    }

    @Override
    public void applied(Command command, Applied applied, StateMachine state) {
        for (String session : applied.ended()) {
            endedNanos.put(session, trueNanos.getAsLong());
            check(session);
        }
    }

    private void check(String session) {
        Long promised = promisedNanos.get(session);
        Long ended = endedNanos.get(session);
        if (promised != null && ended != null) {
            Violation.unless(
                    ended >= promised,
                    TimersKept.class,
                    "session %s ended %.3f ms early",
                    session,
                    (promised - ended) / 1e6);
        }
    }
}
