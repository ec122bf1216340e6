package io.lockservice.client.time;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Queues results, in order, for callers that run on the loop themselves. Vert.x sends all that is written while it reads from a
 * connection with one system call, and everything else message by message. So callers get their results while the answers are still
 * being read, and their next calls travel together. Confined to the loop.
 */
final class DeferredResults {
    /** Handlers whose calls complete at once must not keep the loop from its other work. */
    private static final int MAX_IN_A_ROW = 16;

    private record Result(Context caller, Runnable task) {}

    private final Queue<Result> waiting = new ArrayDeque<>();
    private boolean isHandingOver;

    /** Runs {@code task} on {@code caller} soon, or at {@link #handOverNow}. */
    void add(Context caller, Runnable task) {
        waiting.add(new Result(caller, task));
        caller.runOnContext(ignored -> handOverNow());
    }

    /** Runs the next results, as far as they are for the current context. */
    void handOverNow() {
        if (isHandingOver) {
            return;
        }
        isHandingOver = true;
        try {
            for (int i = 0; i < MAX_IN_A_ROW && isNextForThisContext(); i++) {
                handOver(waiting.remove());
            }
        } finally {
            isHandingOver = false;
        }
    }

    private boolean isNextForThisContext() {
        return !waiting.isEmpty() && waiting.element().caller().equals(Vertx.currentContext());
    }

    private static void handOver(Result result) {
        try {
            result.task().run();
        } catch (RuntimeException | Error failure) {
            // Vert.x reports it as if the handler had been a task of its own.
            result.caller().runOnContext(ignored -> {
                throw failure;
            });
        }
    }
}
