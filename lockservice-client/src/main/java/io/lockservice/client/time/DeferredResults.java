package io.lockservice.client.time;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Queue;

/**
 * Queues results, in order, for callers that run on the loop themselves. Vert.x sends all that is written while it reads from a
 * connection with one system call, and everything else message by message. So callers get their results while the answers are still
 * being read, and their next calls travel together. Confined to the loop.
 */
final class DeferredResults {
    /** Handlers whose calls complete at once must not keep the loop from its other work. */
    private static final int MAX_IN_A_ROW = 16;

    /**
     * Consecutive results for one caller. They share one task on its context, which runs none that are added after it has begun. So a
     * chain of calls that complete at once never has more than one task in the loop's queue, and timers get their turn.
     */
    private static final class Batch {
        final Context caller;
        final Queue<Runnable> results = new ArrayDeque<>();

        Batch(Context caller) {
            this.caller = caller;
        }
    }

    /** The batches whose tasks have not begun. */
    private final Deque<Batch> scheduled = new ArrayDeque<>();

    private boolean isHandingOver;

    /** Runs {@code result} on {@code caller} before any task that is queued there later, or at {@link #handOverNow}. */
    void add(Context caller, Runnable result) {
        if (scheduled.isEmpty() || !scheduled.getLast().caller.equals(caller)) {
            Batch batch = new Batch(caller);
            caller.runOnContext(_ -> {
                scheduled.remove(batch);
                handOver(batch, batch.results.size());
            });
            scheduled.add(batch);
        }
        scheduled.getLast().results.add(result);
    }

    /** Runs the next results, as far as they are for the current context. */
    void handOverNow() {
        Batch first = scheduled.peek();
        if (!isHandingOver && first != null && first.caller.equals(Vertx.currentContext())) {
            handOver(first, MAX_IN_A_ROW);
        }
    }

    private void handOver(Batch batch, int most) {
        isHandingOver = true;
        try {
            for (int i = 0; i < most && !batch.results.isEmpty(); i++) {
                run(batch.caller, batch.results.remove());
            }
        } finally {
            isHandingOver = false;
        }
    }

    private static void run(Context caller, Runnable result) {
        try {
            result.run();
        } catch (RuntimeException | Error failure) {
            // Vert.x reports it as if the handler had been a task of its own.
            caller.runOnContext(_ -> {
                throw failure;
            });
        }
    }
}
