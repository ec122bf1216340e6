package io.lockservice.leader;

import java.util.ArrayDeque;

/** Spreads the answers that one command makes due over several steps, in order. Each costs a message or a write to a socket. */
final class Backlog {
    /** How many calls a step answers or admits, of each kind that can be due in masses. */
    static final int AT_ONCE = 1_000;

    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private int left = AT_ONCE;

    /** Runs {@code answer} now, or in a later step if this one has had enough. */
    void run(Runnable answer) {
        if (left > 0 && waiting.isEmpty()) {
            left--;
            answer.run();
        } else {
            waiting.add(answer);
        }
    }

    /** Called at the end of each step. */
    void endStep() {
        for (; left > 0 && !waiting.isEmpty(); left--) {
            waiting.remove().run();
        }
        left = AT_ONCE;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void clear() {
        waiting.clear();
    }
}
