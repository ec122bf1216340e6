package io.lockservice.server.zookeeper;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;

/** What the metrics and the four-letter words report. Threading: the replica's event loop counts, and any thread may call the public methods. */
public final class ServerStats {
    private static final double NANOS_PER_MS = 1e6;

    private final AtomicLong connections = new AtomicLong();
    private final AtomicLong cutOff = new AtomicLong();
    private final AtomicLong watches = new AtomicLong();
    private final AtomicLong outstanding = new AtomicLong();
    private final AtomicLong answered = new AtomicLong();
    private final AtomicLong sumNanos = new AtomicLong();
    private long received;
    private long sent;
    private long leastNanos;
    private long mostNanos;

    /** All counts begin at 0. */
    public ServerStats() {}

    /** The number of open connections has changed. */
    void countConnections(int change) {
        connections.addAndGet(change);
    }

    void countCutOff() {
        cutOff.incrementAndGet();
    }

    /** The number of watches has changed. */
    void countWatches(int change) {
        watches.addAndGet(change);
    }

    void countReceived() {
        received++;
    }

    void countSent() {
        sent++;
    }

    /** The number of requests that wait has changed. */
    void countOutstanding(int change) {
        outstanding.addAndGet(change);
    }

    void countAnswered(long nanos) {
        leastNanos = answered.getAndIncrement() == 0 ? nanos : Math.min(leastNanos, nanos);
        mostNanos = Math.max(mostNanos, nanos);
        sumNanos.addAndGet(nanos);
    }

    /** The open connections. */
    public long connections() {
        return connections.get();
    }

    /** The connections that were refused or ended for a cause that an operator should see. */
    public long cutOff() {
        return cutOff.get();
    }

    /** The watched paths, counted once for each connection. */
    public long watches() {
        return watches.get();
    }

    /** The requests that have no reply yet. */
    public long outstanding() {
        return outstanding.get();
    }

    /** The requests that got a reply, without pings. */
    public long answered() {
        return answered.get();
    }

    /** The time that all {@link #answered} requests have taken. */
    public long answeredNanos() {
        return sumNanos.get();
    }

    long received() {
        return received;
    }

    long sent() {
        return sent;
    }

    /** The least, the average and the most time for a request, in milliseconds. Parsers expect a fraction only in the average. */
    List<String> latencies() {
        return List.of(
                Long.toString(Math.round(leastNanos / NANOS_PER_MS)),
                String.format(Locale.ROOT, "%.4f", answeredNanos() / NANOS_PER_MS / Math.max(1, answered())),
                Long.toString(Math.round(mostNanos / NANOS_PER_MS)));
    }
}
