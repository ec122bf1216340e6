package io.lockservice.server.metrics;

import io.lockservice.server.http.resource.monitoring.RequestStatsResource;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Counts the requests of the last hour in intervals of ten seconds. It needs no timer: the first call in an interval
 * ends the one before. A request that ends at that moment may count in either of the two.
 *
 * <p>Threading: any thread.
 */
final class RecentRequests {
    private static final double NANOS_PER_MS = 1e6;
    private static final int MEDIAN = 50;
    private static final int SLOWEST_PERCENT = 99;

    /** Answers that take longer than a minute count as a minute. */
    private static final long MAX_NANOS = 60_000_000_000L;

    /** Digits of a duration that are exact. */
    private static final int PRECISION = 2;

    private final InstantSource clock;
    private final LongAdder requests = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final Recorder answers = new Recorder(MAX_NANOS, PRECISION);
    private final Histogram ofInterval = answers.getIntervalHistogram();
    private final Deque<RequestStatsResource.Sample> samples = new ArrayDeque<>();

    /** The number of the current interval since 1970. */
    private volatile long interval;

    RecentRequests(InstantSource clock) {
        this.clock = clock;
        this.interval = now();
    }

    private long now() {
        return clock.millis() / RequestStatsResource.INTERVAL_MS;
    }

    void ended(boolean hasFailed) {
        moveOn();
        requests.increment();
        if (hasFailed) {
            failed.increment();
        }
    }

    void answered(long nanos) {
        moveOn();
        answers.recordValue(Math.clamp(nanos, 0, MAX_NANOS));
    }

    /** The intervals that are over, oldest first. */
    List<RequestStatsResource.Sample> samples() {
        moveOn();
        synchronized (samples) {
            return List.copyOf(samples);
        }
    }

    private void moveOn() {
        if (now() != interval) {
            synchronized (samples) {
                endInterval(now());
            }
        }
    }

    private void endInterval(long next) {
        if (next == interval) {
            return;
        }
        answers.getIntervalHistogramInto(ofInterval);
        add(new RequestStatsResource.Sample(
                interval * RequestStatsResource.INTERVAL_MS,
                requests.sumThenReset(),
                failed.sumThenReset(),
                percentile(MEDIAN),
                percentile(SLOWEST_PERCENT)));
        for (long quiet = Math.max(interval + 1, next - RequestStatsResource.MAX_SAMPLES); quiet < next; quiet++) {
            add(new RequestStatsResource.Sample(
                    quiet * RequestStatsResource.INTERVAL_MS, 0, 0, Double.NaN, Double.NaN));
        }
        // If the clock was set back, the intervals that come again replace the earlier ones.
        samples.removeIf(each -> each.atMs() >= next * RequestStatsResource.INTERVAL_MS);
        interval = next;
    }

    private void add(RequestStatsResource.Sample sample) {
        samples.add(sample);
        if (samples.size() > RequestStatsResource.MAX_SAMPLES) {
            samples.remove();
        }
    }

    private double percentile(double percent) {
        return ofInterval.getTotalCount() == 0 ? Double.NaN : ofInterval.getValueAtPercentile(percent) / NANOS_PER_MS;
    }
}
