package io.lockservice.comparison.system;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Waits for something that can only be asked for again and again. */
public final class Waiting {
    private static final long PAUSE_MS = 10;

    private Waiting() {}

    /** Waits until {@code condition} is true. Returns false if it is not in time. */
    public static boolean until(BooleanSupplier condition, Duration atMost) throws InterruptedException {
        long beginNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - beginNanos > atMost.toNanos()) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
        }
        return true;
    }
}
