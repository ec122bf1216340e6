package io.lockservice.server.checks;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.netty.channel.EventLoop;
import io.vertx.core.Future;

/**
 * Timers on a clock that stands still while the event loop is stalled or busy. A reply may wait in its socket during that time, which must
 * not count against an instance. Threading: the event loop of the checks.
 */
final class Timeouts {
    /** The loop reads its sockets between two beats. So even the shortest timeout of a check has enough turns for TLS. */
    private static final long BEAT_MS = 10;

    private static final long LONGEST_BEAT_NANOS = MILLISECONDS.toNanos(BEAT_MS + 2);

    private final EventLoop loop;
    private final Schedule<Runnable> timers = new Schedule<>();
    private long clockNanos;
    private long lastBeatNanos;
    private boolean isBeating;

    Timeouts(EventLoop loop) {
        this.loop = loop;
    }

    /** Runs {@code late} after {@code delayMs}, unless {@code awaited} has completed by then. */
    void after(long delayMs, Future<?> awaited, Runnable late) {
        if (!isBeating) {
            awaitBeat();
        }
        Runnable timer = () -> loop.execute(() -> {
            if (!awaited.isComplete()) {
                late.run();
            }
        });
        timers.put(timer, clockNanos + sinceBeatNanos() + MILLISECONDS.toNanos(delayMs));
        awaited.onComplete(_ -> timers.remove(timer));
    }

    private long sinceBeatNanos() {
        return Math.min(System.nanoTime() - lastBeatNanos, LONGEST_BEAT_NANOS);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A beat only moves tasks to the loop.
    private void awaitBeat() {
        isBeating = true;
        lastBeatNanos = System.nanoTime();
        loop.schedule(this::beat, BEAT_MS, MILLISECONDS);
    }

    private void beat() {
        clockNanos += sinceBeatNanos();
        for (Runnable due = timers.takeDue(clockNanos); due != null; due = timers.takeDue(clockNanos)) {
            due.run();
        }
        isBeating = false;
        if (!timers.isEmpty()) {
            awaitBeat();
        }
    }
}
