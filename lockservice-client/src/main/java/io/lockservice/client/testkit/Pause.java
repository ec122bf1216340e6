package io.lockservice.client.testkit;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Stops a thread for a while, as a long garbage collection would. */
final class Pause {
    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch over = new CountDownLatch(1);

    private Pause() {}

    /** Stops the only thread of {@code loop}. Returns when it has stopped; it resumes after {@code atMost} at the latest. */
    static Pause begin(Executor loop, Duration atMost) {
        if (atMost.isNegative() || atMost.isZero()) {
            throw new IllegalArgumentException("a pause must be longer than 0, not " + atMost);
        }
        long nanos = atMost.toNanos();
        Pause pause = new Pause();
        loop.execute(() -> pause.hold(nanos));
        BoundedWaits.until(() -> pause.begun.getCount() == 0 ? pause : null, "pausing a thread");
        return pause;
    }

    private void hold(long nanos) {
        begun.countDown();
        try {
            if (!over.await(nanos, TimeUnit.NANOSECONDS)) {
                over.countDown();
            }
        } catch (InterruptedException e) {
            over.countDown();
            Thread.currentThread().interrupt();
        }
    }

    /** Resumes the thread. */
    void end() {
        over.countDown();
    }

    boolean isOver() {
        return over.getCount() == 0;
    }
}
