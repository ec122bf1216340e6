package io.lockservice.client.virtual;

import io.lockservice.client.Loop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A clock that only tests advance, with the event loops of several processes. A process can be paused, as by SIGSTOP.
 * Its machine can be suspended, which also stops the process's own clock.
 */
public final class VirtualTime {
    // Close to the overflow, because nanoTime may be. Differences must still be correct.
    private volatile long nowNanos = Long.MAX_VALUE - TimeUnit.SECONDS.toNanos(30);
    private long sequence;
    private final long startNanos = nowNanos;
    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.<Task>comparingLong(task -> task.dueNanos - startNanos)
                    .thenComparingLong(task -> task.sequence));

    /** A process's loop. */
    public Machine machine() {
        return new Machine();
    }

    /** Milliseconds since the beginning. */
    public long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(nowNanos - startNanos);
    }

    /** Advances the clock by {@code ms}. Timers run at their time, in order. */
    public void advanceMs(long ms) {
        long endNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(ms);
        while (!tasks.isEmpty() && tasks.element().dueNanos - endNanos <= 0) {
            Task task = tasks.remove();
            if (task.dueNanos - nowNanos > 0) {
                nowNanos = task.dueNanos;
            }
            task.machine.run(task);
        }
        nowNanos = endNanos;
    }

    /** One process's loop on this clock. */
    public final class Machine implements Loop {
        private final Queue<Runnable> backlog = new ArrayDeque<>();
        private final List<Task> due = new ArrayList<>();
        private boolean paused;
        private boolean suspended;
        private long suspendedNanos;
        private long sleptNanos;
        private Runnable beforeReading = () -> {};
        private Function<String, ExecutorService> threads = Loop.super::newThread;

        /** Pauses the process. Its timers do not run while time passes. */
        public void pause() {
            paused = true;
        }

        /** Resumes the process. Timers that were due meanwhile run now. */
        public void resume() {
            paused = false;
            while (!paused && !backlog.isEmpty()) {
                backlog.remove().run();
            }
        }

        /** Suspends the machine: nothing of it runs, and its clock and timers stand still. */
        public void suspend() {
            paused = true;
            suspended = true;
            suspendedNanos = nowNanos;
        }

        /** Wakes it; what came to it meanwhile happens now, its timers as much later as it slept. */
        public void wake() {
            long gapNanos = nowNanos - suspendedNanos;
            suspended = false;
            sleptNanos += gapNanos;
            for (Task task : List.copyOf(tasks)) {
                if (task.machine == this && tasks.remove(task)) {
                    due.add(task);
                }
            }
            due.forEach(task -> tasks.add(task.later(gapNanos)));
            due.clear();
            resume();
        }

        /** Runs {@code work} just before the next reading of the clock, like a pause at that moment. */
        public void beforeNextReading(Runnable work) {
            beforeReading = work;
        }

        /** Replaces the real threads that this process would start. */
        public void threads(Supplier<ExecutorService> value) {
            threads = name -> value.get();
        }

        @Override
        public ExecutorService newThread(String name) {
            return threads.apply(name);
        }

        @Override
        public long nanoTime() {
            Runnable work = beforeReading;
            beforeReading = () -> {};
            work.run();
            return (suspended ? suspendedNanos : nowNanos) - sleptNanos;
        }

        @Override
        public long sleptNanos() {
            return suspended ? sleptNanos + nowNanos - suspendedNanos : sleptNanos;
        }

        @Override
        public void execute(Runnable work) {
            if (paused) {
                backlog.add(work);
            } else {
                work.run();
            }
        }

        @Override
        public Timer after(long delayMs, Runnable work) {
            Task task = new Task(this, nowNanos + TimeUnit.MILLISECONDS.toNanos(delayMs), sequence++, work);
            tasks.add(task);
            return task::cancel;
        }

        private void run(Task task) {
            if (suspended) {
                due.add(task);
                return;
            }
            execute(() -> {
                if (!task.cancelled) {
                    task.work.run();
                }
            });
        }
    }

    private static final class Task {
        private final Machine machine;
        private final long dueNanos;
        private final long sequence;
        private final Runnable work;
        private boolean cancelled;
        private @Nullable Task moved;

        Task(Machine machine, long dueNanos, long sequence, Runnable work) {
            this.machine = machine;
            this.dueNanos = dueNanos;
            this.sequence = sequence;
            this.work = work;
        }

        /** The same, and cancelled with it. */
        Task later(long nanos) {
            moved = new Task(machine, dueNanos + nanos, sequence, work);
            moved.cancelled = cancelled;
            return moved;
        }

        void cancel() {
            cancelled = true;
            if (moved != null) {
                moved.cancel();
            }
        }
    }
}
