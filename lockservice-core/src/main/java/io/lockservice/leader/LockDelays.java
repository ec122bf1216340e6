package io.lockservice.leader;

import io.lockservice.api.Name;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import java.util.HashMap;
import java.util.Map;

/**
 * Runs the lock-delays (Burrows, section 2.4). Whether a lock is delayed is replicated, but the remaining time is not.
 * A new leader restarts every delay, so a change of leader can only extend it.
 */
final class LockDelays {
    private static final long RETRY_NANOS = 250_000_000;

    /** One session may leave 100,000 lock-delays that end together. */
    private static final int AT_ONCE = 500;

    private final Proposals proposals;
    private final StateMachine state;
    private final Deadlines<Delayed> deadlines = new Deadlines<>();
    private final Map<Long, Long> endNanos = new HashMap<>();

    private record Delayed(Name name, long token) {}

    LockDelays(Proposals proposals, StateMachine state) {
        this.proposals = proposals;
        this.state = state;
    }

    /** Does nothing if the delay has begun before. */
    void begin(Applied.Delay delay, long nowNanos) {
        long end = nowNanos + delay.delayMs() * 1_000_000;
        if (endNanos.putIfAbsent(delay.token(), end) == null) {
            deadlines.put(new Delayed(delay.name(), delay.token()), end);
        }
    }

    /**
     * The rest of the lock-delay in milliseconds, or 0 if there is none. {@code token} is that of the hold that ended.
     */
    long remainingMs(long token, long nowNanos) {
        Long end = endNanos.get(token);
        return end == null ? 0 : Math.max(0, (end - nowNanos + 999_999) / 1_000_000);
    }

    void tick(long nowNanos) {
        for (Delayed each : deadlines.takeDue(nowNanos, AT_ONCE)) {
            if (state.isDelayed(each.name(), each.token())) {
                proposals.propose(new Command.EndLockDelay(each.name(), each.token()));
                // Retried until the delay is over: the proposal is refused if too many commands are waiting.
                deadlines.put(each, nowNanos + RETRY_NANOS);
            } else {
                endNanos.remove(each.token());
            }
        }
    }

    /** The time until the next lock-delay ends, see {@link Deadlines#restNanos}. */
    long restNanos(long nowNanos) {
        return deadlines.restNanos(nowNanos);
    }

    void clear() {
        deadlines.clear();
        endNanos.clear();
    }
}
