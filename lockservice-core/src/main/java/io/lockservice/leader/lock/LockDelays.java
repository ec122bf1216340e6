package io.lockservice.leader.lock;

import io.lockservice.api.Name;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import io.lockservice.leader.step.Deadlines;
import io.lockservice.leader.step.Duty;
import io.lockservice.leader.step.Proposals;
import io.lockservice.leader.step.StepBudget;
import java.util.Map;
import java.util.TreeMap;

/**
 * Runs the lock-delays (Burrows, section 2.4). Whether a lock is delayed is replicated, but the remaining time is not.
 * A new leader restarts every delay, so a change of leader can only extend it.
 *
 * <p>The lock's file stays until the delay is over, even if it is an ephemeral one of the session that expired.
 */
public final class LockDelays implements Duty {
    private static final long RETRY_NANOS = 250_000_000;

    private final Proposals proposals;
    private final StateMachine state;
    private final StepBudget.Share share;
    private final Deadlines<Delayed> deadlines = new Deadlines<>();

    /** By token. A hash table would double its size in the same step as the one in {@link #deadlines}. */
    private final Map<Long, Long> endNanos = new TreeMap<>();

    private record Delayed(Name name, long token) {}

    public LockDelays(Proposals proposals, StateMachine state, StepBudget budget) {
        this.share = budget.share(StepBudget.Cost.COMMAND);
        this.proposals = proposals;
        this.state = state;
    }

    /** Does nothing if the delay has begun before. */
    public void begin(Applied.Delay delay, long nowNanos) {
        long end = nowNanos + delay.delayMs() * 1_000_000;
        if (endNanos.putIfAbsent(delay.token(), end) == null) {
            deadlines.put(new Delayed(delay.name(), delay.token()), end);
        }
    }

    /**
     * The rest of the lock-delay in milliseconds, or 0 if there is none. {@code token} is that of the hold that ended.
     */
    public long remainingMs(long token, long nowNanos) {
        Long end = endNanos.get(token);
        return end == null ? 0 : Math.max(0, (end - nowNanos + 999_999) / 1_000_000);
    }

    @Override
    public void tick(long nowNanos) {
        for (Delayed each : deadlines.takeDue(nowNanos, share)) {
            if (state.isDelayed(each.name(), each.token())) {
                proposals.propose(new Command.EndLockDelay(each.name(), each.token()));
                // Retried until the delay is over: the proposal is refused if too many commands are waiting.
                deadlines.put(each, nowNanos + RETRY_NANOS);
            } else {
                endNanos.remove(each.token());
            }
        }
    }

    @Override
    public long nanosUntilDue(long nowNanos) {
        return deadlines.nanosUntilDue(nowNanos);
    }
}
