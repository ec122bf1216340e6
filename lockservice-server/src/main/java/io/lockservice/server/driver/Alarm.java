package io.lockservice.server.driver;

import io.vertx.core.Vertx;

/** A timer for one moment. Setting it again replaces that moment. Used on one event loop only. */
final class Alarm {
    /**
     * Netty sleeps for whole milliseconds, and keeps the processor busy for the rest of the time until a timer is due. So after
     * other events have woken it, {@link #set} starts the timer again with a whole number of milliseconds.
     */
    private static final long WHOLE_NANOS = 1_000_000;

    private final Vertx vertx;
    private final Runnable action;
    private boolean isSet;
    private long timer;
    private long setNanos;
    private long dueNanos;

    /** Runs {@code action} each time it goes off. */
    Alarm(Vertx vertx, Runnable action) {
        this.vertx = vertx;
        this.action = action;
    }

    /** Goes off at that time of {@link System#nanoTime}, or up to a millisecond later. */
    void set(long nanos) {
        long nowNanos = System.nanoTime();
        if (isSet && nanos == dueNanos && nowNanos - setNanos < WHOLE_NANOS) {
            return;
        }
        cancel();
        isSet = true;
        setNanos = nowNanos;
        dueNanos = nanos;
        timer = vertx.setTimer(Math.max(1, (nanos - nowNanos + WHOLE_NANOS - 1) / WHOLE_NANOS), _ -> {
            isSet = false;
            action.run();
        });
    }

    void cancel() {
        if (isSet) {
            isSet = false;
            vertx.cancelTimer(timer);
        }
    }
}
