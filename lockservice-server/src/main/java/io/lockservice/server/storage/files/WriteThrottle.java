package io.lockservice.server.storage.files;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Limits how fast a checkpoint or an empty segment is written, with a pause after each small chunk, because nothing waits
 * for it. At full speed it would take a whole processor and much of the disk's time, at the expense of client requests.
 *
 * <p>Threading: one thread writes. Any thread may call {@link #hurry}.
 */
public final class WriteThrottle {
    /** Writing this many bytes of short records takes up to a millisecond. A request may have to wait that long for a core. */
    static final int CHUNK_BYTES = 32 << 10;

    /** The percentage of time in which the task works, unless it is told to hurry. It pauses for the rest of the time. */
    private static final int USUAL_PERCENT = 10;

    private static final int ALL_PERCENT = 100;

    /** The maximum length of a pause, however slow the disk is. */
    static final long LONGEST_REST_NANOS = 100_000_000;

    private final CountDownLatch hurried = new CountDownLatch(1);
    private final AtomicInteger workPercent = new AtomicInteger(USUAL_PERCENT);
    private final LongSupplier nanoTime;
    private final LongConsumer rest;
    private long chunkBytes;
    private long workingSince;

    /** The first chunk starts now. */
    public WriteThrottle() {
        this(System::nanoTime);
    }

    /** Uses real pauses, whose length is computed with the given clock. */
    WriteThrottle(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.rest = this::rest;
        workingSince = nanoTime.getAsLong();
    }

    /** With a clock and a pause function for tests. */
    WriteThrottle(LongSupplier nanoTime, LongConsumer rest) {
        this.nanoTime = nanoTime;
        this.rest = rest;
        workingSince = nanoTime.getAsLong();
    }

    /** A pace without pauses, for callers that wait for the result. */
    public static WriteThrottle hurried() {
        WriteThrottle pace = new WriteThrottle();
        pace.hurry();
        return pace;
    }

    /** Ends the current pause and skips all later ones. */
    public void hurry() {
        hurried.countDown();
    }

    /** Shortens the pauses, so that at least {@code percent} of the time is work. They never get longer again. */
    public void hurry(int percent) {
        if (percent >= ALL_PERCENT) {
            hurry();
        } else {
            workPercent.accumulateAndGet(percent, Math::max);
        }
    }

    /** Call this after writing or reading {@code bytes}. Pauses if a chunk is complete. */
    public void worked(long bytes) {
        chunkBytes += bytes;
        if (chunkBytes < CHUNK_BYTES || hurried.getCount() == 0) {
            return;
        }
        chunkBytes = 0;
        long workNanos = nanoTime.getAsLong() - workingSince;
        int percent = workPercent.get();
        rest.accept(Math.min(LONGEST_REST_NANOS, workNanos * (ALL_PERCENT - percent) / percent));
        workingSince = nanoTime.getAsLong();
    }

    private void rest(long nanos) {
        try {
            if (hurried.await(nanos, TimeUnit.NANOSECONDS)) {
                return;
            }
        } catch (InterruptedException stopping) {
            hurry();
            Thread.currentThread().interrupt();
        }
    }
}
