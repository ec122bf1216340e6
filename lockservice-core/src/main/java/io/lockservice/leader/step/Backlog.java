package io.lockservice.leader.step;

import java.util.ArrayDeque;

/** Spreads the answers that one command makes due over several steps, in order. */
public final class Backlog {
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private final StepBudget.Share share;

    public Backlog(StepBudget budget) {
        share = budget.share(StepBudget.Cost.CALL);
    }

    /** Runs {@code answer} now, or in a later step if this one has had enough. */
    public void run(Runnable answer) {
        if (waiting.isEmpty() && share.take()) {
            answer.run();
        } else {
            waiting.add(answer);
        }
    }

    public void endStep() {
        while (!waiting.isEmpty() && share.take()) {
            waiting.remove().run();
        }
    }

    public boolean isEmpty() {
        return waiting.isEmpty();
    }
}
