package io.lockservice.programs;

import io.lockservice.process.Waiting;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A client that writes 1, 2, 3 and so on to a program. It sends each number once, and remembers which were acknowledged. */
final class Writer implements AutoCloseable {
    private static final long PAUSE_MS = 100;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final AtomicLong sent = new AtomicLong();
    private final Future<?> writing;

    /** When the newest acknowledged write began. */
    private volatile long beganNanos = System.nanoTime();

    private volatile @Nullable Exception lastFailure;

    Writer(Program program) {
        writing = thread.scheduleWithFixedDelay(() -> writeNext(program), 0, PAUSE_MS, TimeUnit.MILLISECONDS);
    }

    private void writeNext(Program program) {
        long number = sent.incrementAndGet();
        long nowNanos = System.nanoTime();
        try {
            program.write(number);
            acknowledged.add(number);
            beganNanos = nowNanos;
        } catch (Exception failure) {
            lastFailure = failure;
        }
    }

    /** Waits until the program has acknowledged a write that began more than {@code delay} from now. */
    void awaitWriteAfter(Duration delay) {
        long fromNanos = System.nanoTime() + delay.toNanos();
        Waiting.await("the program takes writes").ignoreExceptions().untilAsserted(() -> {
            if (beganNanos - fromNanos <= 0) {
                throw new AssertionError("the last write that failed: " + lastFailure);
            }
        });
    }

    Set<Long> acknowledged() {
        return Set.copyOf(acknowledged);
    }

    String summary() {
        return acknowledged.size() + " acknowledged numbers, of " + sent + " that were sent";
    }

    /** Lets the open write end, and begins no more. */
    @Override
    public void close() {
        writing.cancel(false);
        thread.shutdown();
        Waiting.await("the last write ends").ignoreExceptions().until(thread::isTerminated);
    }
}
