package io.lockservice.leader.step;

import java.util.ArrayDeque;

/**
 * Delays reads and keep-alives until this replica is known to be the current leader. With a leader lease it is known at
 * once. Without one, a majority has to confirm a round of messages that was sent after the request arrived.
 */
public final class ReadIndex {
    private record Question(long sinceNanos, Runnable answer) {}

    private final DutyHost host;
    private final StepBudget.Share share;
    private final ArrayDeque<Question> waiting = new ArrayDeque<>();
    private long askedNanos = Long.MIN_VALUE;

    /** How many have come in this step. */
    private int added;

    public ReadIndex(DutyHost host, StepBudget budget) {
        this.share = budget.share(StepBudget.Cost.CALL);
        this.host = host;
    }

    /** Runs {@code answer}, now or later, once this replica is known to have led at {@code nowNanos} or after it. */
    public void whenCurrent(long nowNanos, Runnable answer) {
        if (waiting.isEmpty() && host.hasLease()) {
            answer.run();
            return;
        }
        waiting.add(new Question(nowNanos, answer));
        added++;
        if (askedNanos != nowNanos) {
            askedNanos = nowNanos;
            host.confirm();
        }
    }

    /** Runs the first answers that are now safe. Called at the end of each step. */
    public void settle() {
        // More than have come, so that the queue gets shorter under any load.
        for (; isAnyDue() && (added > 0 || share.take()); added--) {
            waiting.remove().answer().run();
        }
        added = 0;
    }

    /** Whether {@link #settle} has an answer to run. */
    public boolean isAnyDue() {
        return !waiting.isEmpty() && host.ledAt(waiting.peek().sinceNanos());
    }
}
