package io.lockservice.server.zookeeper;

import java.util.List;
import java.util.Locale;

/** The counts that the four-letter words report. */
final class Traffic {
    private static final double NANOS_PER_MS = 1e6;

    private long received;
    private long sent;
    private long outstanding;
    private long answered;
    private long sumNanos;
    private long leastNanos;
    private long mostNanos;

    void countReceived() {
        received++;
    }

    void countSent() {
        sent++;
    }

    /** The number of requests that wait has changed. */
    void countOutstanding(int change) {
        outstanding += change;
    }

    void countAnswered(long nanos) {
        leastNanos = answered == 0 ? nanos : Math.min(leastNanos, nanos);
        mostNanos = Math.max(mostNanos, nanos);
        sumNanos += nanos;
        answered++;
    }

    long received() {
        return received;
    }

    long sent() {
        return sent;
    }

    long outstanding() {
        return outstanding;
    }

    /** The least, the average and the most time for a request, in milliseconds. Parsers expect a fraction only in the average. */
    List<String> latencies() {
        return List.of(
                Long.toString(Math.round(leastNanos / NANOS_PER_MS)),
                String.format(Locale.ROOT, "%.4f", sumNanos / NANOS_PER_MS / Math.max(1, answered)),
                Long.toString(Math.round(mostNanos / NANOS_PER_MS)));
    }
}
