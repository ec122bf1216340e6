package io.lockservice.comparison.load;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the longest time without a success, for each client and for all of them together. */
public final class Outages implements Recorder {
    private static final double NANOS_PER_SECOND = 1e9;

    /** Everybody has noticed the failure by then. */
    private static final long NOTICED_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The time without a success after which a client counts as not served. */
    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Outage all = new Outage();
    private final List<Outage> each;
    private long beginNanos;

    /** For this number of clients. */
    public Outages(int clients) {
        each = Stream.generate(Outage::new).limit(clients).toList();
    }

    private static final class Outage {
        private long lastNanos;
        private long longestNanos;

        private void begin(long now) {
            lastNanos = now;
            longestNanos = 0;
        }

        private void succeeded(long now) {
            longestNanos = Math.max(longestNanos, now - lastNanos);
            lastNanos = now;
        }
    }

    /** Something fails now. What was before does not count. */
    public synchronized void begin() {
        beginNanos = System.nanoTime();
        all.begin(beginNanos);
        each.forEach(client -> client.begin(beginNanos));
    }

    @Override
    public synchronized void ended(int client, long startNanos, long endNanos, @Nullable Throwable failure) {
        if (failure == null) {
            all.succeeded(endNanos);
            each.get(client).succeeded(endNanos);
        }
    }

    /** The measurement ends now. A client that still waits has waited until now. */
    public synchronized void end() {
        long now = System.nanoTime();
        all.succeeded(now);
        each.forEach(client -> client.succeeded(now));
    }

    /** Whether all clients are served again. */
    public synchronized boolean areOver() {
        long now = System.nanoTime();
        return now - beginNanos > NOTICED_NANOS
                && each.stream().allMatch(client -> now - client.lastNanos < RECENT_NANOS);
    }

    /** For how many seconds nobody succeeded. */
    public synchronized double ofAll() {
        return all.longestNanos / NANOS_PER_SECOND;
    }

    /** For how many seconds the client with the longest outage did not succeed. */
    public synchronized double ofTheSlowest() {
        return each.stream().mapToLong(client -> client.longestNanos).max().orElse(0) / NANOS_PER_SECOND;
    }
}
