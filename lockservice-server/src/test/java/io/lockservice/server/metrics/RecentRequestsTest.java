package io.lockservice.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.server.http.resource.monitoring.RequestStatsResource.Sample;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The requests of the last hour, in intervals of ten seconds. */
final class RecentRequestsTest {
    private static final int INTERVAL_MS = 10_000;

    private long nowMs = 1_000_000_000;
    private final RecentRequests recent = new RecentRequests(() -> Instant.ofEpochMilli(nowMs));

    @Test
    void countsTheRequestsOfEachInterval() {
        for (int request = 1; request <= 100; request++) {
            recent.ended(request % 50 == 0);
            recent.answered(request * 1_000_000L);
        }
        assertEquals(List.of(), recent.samples(), "the interval is not over");
        nowMs += INTERVAL_MS;
        recent.ended(false);
        nowMs += INTERVAL_MS;

        List<Sample> samples = recent.samples();
        assertEquals(2, samples.size());
        Sample first = samples.get(0);
        assertEquals(1_000_000_000, first.atMs());
        assertEquals(100, first.requests());
        assertEquals(2, first.failed());
        assertEquals(50, first.p50Ms(), 0.5);
        assertEquals(99, first.p99Ms(), 1);
        assertEquals(new Sample(1_000_010_000, 1, 0, Double.NaN, Double.NaN), samples.get(1));
    }

    @Test
    void anHourIsKeptEvenIfNothingHappens() {
        recent.ended(false);
        nowMs += 359 * INTERVAL_MS;
        assertEquals(1, recent.samples().get(0).requests());
        nowMs += 2 * INTERVAL_MS;

        List<Sample> samples = recent.samples();
        assertEquals(360, samples.size());
        assertEquals(0, samples.stream().mapToLong(Sample::requests).sum());
        assertEquals(nowMs - 360 * INTERVAL_MS, samples.get(0).atMs());
        assertEquals(nowMs - INTERVAL_MS, samples.get(359).atMs());
    }

    @Test
    void timesStayInOrderIfTheClockIsSetBack() {
        for (int interval = 0; interval < 5; interval++) {
            recent.ended(false);
            nowMs += INTERVAL_MS;
        }
        nowMs -= 3 * INTERVAL_MS;
        recent.ended(true);
        nowMs += INTERVAL_MS;

        List<Sample> samples = recent.samples();
        assertEquals(
                List.of(1_000_000_000L, 1_000_010_000L, 1_000_020_000L),
                samples.stream().map(Sample::atMs).toList());
        assertEquals(1, samples.get(2).failed());
    }

    @Test
    void anAnswerOfAnyDurationCounts() {
        recent.answered(-1);
        recent.answered(Long.MAX_VALUE);
        nowMs += INTERVAL_MS;
        assertEquals(60_000, recent.samples().get(0).p99Ms(), 600);
    }
}
