package io.lockservice.server.http.resource.job;

import io.lockservice.server.http.json.JsonFields;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What a caller says about one start of a job by its scheduler.
 *
 * @param tick the tick that the caller names, or null if the cell derives it from {@code timeMs}
 * @param timeMs the time of the start on the caller's clock, or 0 if the caller names its tick
 * @param everyMs the period of the schedule, or 0 if it is unknown
 * @param overdueMs how long after a success the job is overdue, or 0 if it never is
 */
record Start(@Nullable Long tick, long timeMs, long everyMs, int maxAttempts, long overdueMs) {
    /** The largest integer that JavaScript represents exactly. */
    static final long MAX_NUMBER = (1L << 53) - 1;

    static final int MAX_ATTEMPTS = 1_000;

    private static final int DEFAULT_ATTEMPTS = 3;
    private static final long SECOND_MS = 1_000;
    private static final long MAX_PERIOD_MS = TimeUnit.DAYS.toMillis(36_500);

    /** A scheduler whose clock is ahead of the caller's starts the job just before the period begins. */
    private static final long MAX_EARLY_MS = 30_000;

    /** A tick from a clock that is far ahead would supersede the ticks of all other hosts until that time. */
    private static final long MAX_AHEAD_MS = TimeUnit.MINUTES.toMillis(5);

    /** Reads and checks the body of a request. */
    static Start of(JsonFields fields, long nowMs) {
        Long tick = fields.optionalNumber("tick", 0, MAX_NUMBER);
        long everyMs = fields.number("everyMs", 0, SECOND_MS, MAX_PERIOD_MS);
        long timeMs = fields.number("timeMs", 0, 1, MAX_NUMBER);
        int maxAttempts = (int) fields.number("maxAttempts", DEFAULT_ATTEMPTS, 1, MAX_ATTEMPTS);
        long overdueMs = fields.number("overdueMs", everyMs + everyMs / 2, SECOND_MS, MAX_PERIOD_MS);
        fields.finish();
        if (tick == null && (everyMs == 0 || timeMs == 0)) {
            throw fields.refusal(everyMs == 0 ? "everyMs" : "timeMs", "send either tick, or both everyMs and timeMs");
        } else if (timeMs - nowMs > MAX_AHEAD_MS) {
            throw fields.refusal(
                    "timeMs",
                    "the caller's clock is " + (timeMs - nowMs) / SECOND_MS
                            + " s ahead of the replica's; correct the clock that is wrong");
        } else if (tick == null && timeMs < nowMs / SECOND_MS * 2) {
            throw fields.refusal("timeMs", "timeMs is in milliseconds since 1970, not in seconds");
        }
        return new Start(tick, tick == null ? timeMs : 0, everyMs, maxAttempts, overdueMs);
    }

    /**
     * Returns the tick of this start. A derived tick is the beginning of the period that contains the start, in seconds since 1970.
     *
     * <p>A schedule can be close to the boundary between two periods, or cross it when daylight saving time begins. The distance from the
     * first start of the latest tick therefore takes precedence: starts that are close together belong to one tick, and starts that are
     * about a period apart do not. A tick is never more than one period ahead, so a job runs at most once per period on average.
     */
    long tickAfter(@Nullable Job job) {
        if (tick != null) {
            return tick;
        }
        long periodStartMs = (timeMs + Math.min(everyMs / 2, MAX_EARLY_MS)) / everyMs * everyMs;
        long byClock = periodStartMs / SECOND_MS;
        if (job == null || job.timeMs() == 0) {
            return byClock;
        }
        double periodsLater = (double) (timeMs - job.timeMs()) / everyMs;
        if (periodsLater <= -0.75) {
            return job.tick() + Math.round(periodsLater) * everyMs / SECOND_MS;
        } else if (periodsLater <= -0.25) {
            return Math.min(byClock, job.tick());
        } else if (periodsLater < 0.25) {
            return job.tick();
        } else if (byClock > job.tick()) {
            return byClock;
        } else if (periodsLater < 0.75) {
            return job.tick();
        }
        long next = (periodStartMs + everyMs) / SECOND_MS;
        // The latest tick is further ahead only if the job used to have a longer period.
        return job.tick() > next ? job.tick() + 1 : next;
    }
}
