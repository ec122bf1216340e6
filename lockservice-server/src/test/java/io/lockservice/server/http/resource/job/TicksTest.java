package io.lockservice.server.http.resource.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Content;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the cell derives ticks from the times at which schedulers start a job, and how it stores them. */
final class TicksTest {
    private static final long MIDNIGHT_MS =
            Instant.parse("2027-01-31T00:00:00Z").toEpochMilli();
    private static final long HOUR_MS = 3_600_000;

    private final List<Long> ran = new ArrayList<>();
    private @Nullable Job job;

    /** Starts the job, completes its tick if that is due, and returns the tick. The record passes through its stored form. */
    private long start(long timeMs, long everyMs) {
        Start start = new Start(null, timeMs, everyMs, 3, 0);
        long tick = start.tickAfter(job);
        if (job == null || job.statusOf(tick, 3) == Job.Status.DUE) {
            Job begun = Job.begin(job, start, tick, ran.size() + 1, "a", timeMs);
            job = JobFormat.read(JobFormat.write(begun.succeeded(Objects.requireNonNull(begun.running()), timeMs)));
            ran.add(tick);
        }
        return tick;
    }

    @ParameterizedTest
    @ValueSource(longs = {-29_000, 0, 1_500, 20 * 60_000})
    void aTickIsTheBeginningOfItsPeriod(long offsetMs) {
        assertEquals(MIDNIGHT_MS / 1_000, start(MIDNIGHT_MS + offsetMs, HOUR_MS));
    }

    /** The phases include the boundary between two periods, at 30 s before the hour. */
    @ParameterizedTest
    @CsvSource({"10000, 0", "60000, 0", "60000, 30000", "3600000, 0", "3600000, 3570000", "86400000, 86370000"})
    void hostsWhoseClocksDifferBySecondsAgreeAndSkipNoTick(long everyMs, long phaseMs) {
        Random skew = new Random(everyMs + phaseMs);
        for (int period = 0; period < 500; period++) {
            long dueMs = MIDNIGHT_MS + phaseMs + period * everyMs;
            long tick = start(dueMs + skew.nextLong(-3_000, 3_000), everyMs);
            for (int host = 0; host < 3; host++) {
                assertEquals(tick, start(dueMs + skew.nextLong(-3_000, 3_000), everyMs), "period " + period);
            }
            assertEquals(period + 1, ran.size());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "Europe/London, 0, 24",
        "Europe/Berlin, 1, 24",
        "America/New_York, 19, 24",
        "Europe/London, 0, 12",
        "Europe/London, 0, 4"
    })
    void daylightSavingTimeNeitherSkipsNorRepeatsATick(ZoneId zone, int hour, int hours) {
        for (int period = 0; period < 2 * 365 * 24 / hours; period++) {
            LocalDateTime due = LocalDateTime.of(2027, 1, 1, hour, 0).plusHours((long) period * hours);
            long dueMs = due.atZone(zone).toInstant().toEpochMilli();
            assertEquals(start(dueMs, hours * HOUR_MS), start(dueMs + 3_000, hours * HOUR_MS));
            assertEquals(period + 1, ran.size(), due::toString);
        }
    }

    @Test
    void timersWithDifferentPhasesRunTheJobOncePerPeriod() {
        for (long timeMs = MIDNIGHT_MS; timeMs < MIDNIGHT_MS + 100 * HOUR_MS; timeMs += 7 * 60_000) {
            start(timeMs, HOUR_MS);
        }
        assertEquals(101, ran.size(), 1);
        assertEquals(ran.stream().sorted().distinct().toList(), ran);
    }

    @Test
    void aPeriodNeedNotBeWholeSeconds() {
        for (long timeMs = MIDNIGHT_MS; timeMs < MIDNIGHT_MS + 150_000; timeMs += 100) {
            start(timeMs, 1_500);
        }
        assertEquals(101, ran.size(), 1);
    }

    @Test
    void aShorterPeriodSkipsNoTickAlthoughTheLatestOneIsAhead() {
        start(MIDNIGHT_MS + HOUR_MS, 24 * HOUR_MS);
        assertEquals(MIDNIGHT_MS / 1_000 + 86_400, start(MIDNIGHT_MS + 20 * HOUR_MS, 24 * HOUR_MS));
        for (int hour = 21; hour < 30; hour++) {
            start(MIDNIGHT_MS + hour * HOUR_MS, HOUR_MS);
        }
        assertEquals(2 + 9, ran.size());
    }

    @Test
    void aCallerThatWasPausedKeepsItsOwnTick() {
        long first = start(MIDNIGHT_MS, HOUR_MS);
        start(MIDNIGHT_MS + HOUR_MS, HOUR_MS);
        start(MIDNIGHT_MS + 2 * HOUR_MS, HOUR_MS);
        assertEquals(first, start(MIDNIGHT_MS + 2_000, HOUR_MS));
        assertEquals(3, ran.size());
    }

    @Test
    void aRecordKeepsABoundedNumberOfTicks() {
        for (int period = 0; period < 1_000; period++) {
            start(MIDNIGHT_MS + Duration.ofHours(period).toMillis(), HOUR_MS);
        }
        Job last = Objects.requireNonNull(job);
        assertEquals(ran.subList(1_000 - Job.KEPT_TICKS, 1_000), last.completed());
        assertEquals(Job.Status.SUPERSEDED, last.statusOf(ran.getFirst(), 3));
        assertTrue(JobFormat.write(last).length() < 600);
    }

    /** Later releases must read this content, so never change it. */
    @Test
    void aRecordOfFormatOneIsRead() {
        String stored = """
                {"lockserviceJob":1,"tick":8,"timeMs":5,"attempts":2,"everyMs":60000,"maxAttempts":3,"overdueMs":90000,"overdueAtMs":99,\
                "running":{"tick":8,"attempt":2,"token":13,"host":"b","startedMs":30,"durationMs":-1,"message":""},\
                "lastFailure":{"tick":8,"attempt":1,"token":12,"host":"a","startedMs":20,"durationMs":4,"message":"no disk"},\
                "completed":["6","7"]}""";
        Job expected = new Job(
                8,
                5,
                2,
                new Job.Limits(60_000, 3, 90_000),
                99,
                new Run(8, 2, 13, "b", 30, -1, ""),
                null,
                new Run(8, 1, 12, "a", 20, 4, "no disk"),
                List.of(6L, 7L));
        assertEquals(expected, read(stored));
        assertEquals(expected, read(stored + "\r\n"));
        assertEquals(stored, new String(JobFormat.write(expected).bytes(), StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{}",
                "{\"lockserviceJob\":",
                "{\"lockserviceJob\":2}",
                "{\"lockserviceJob\":1,\"completed\":[\"x\"]}"
            })
    void otherContentIsNoRecord(String content) {
        assertNull(read(content));
    }

    private static @Nullable Job read(String content) {
        return JobFormat.read(new Content(content.getBytes(StandardCharsets.UTF_8)));
    }
}
