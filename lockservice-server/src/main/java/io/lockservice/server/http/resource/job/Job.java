package io.lockservice.server.http.resource.job;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The record of a job, and the rules by which it changes. Its size is bounded.
 *
 * @param tick the latest tick that has begun
 * @param timeMs the {@link Start#timeMs} of the first run of that tick
 * @param attempts how many runs of that tick have begun
 * @param limits what the caller of the latest run has asked for
 * @param overdueAtMs when the job becomes overdue unless a run succeeds, in milliseconds since 1970; 0 if it never does
 * @param running the run that has begun and has not recorded a result. It may have lost its lock
 * @param completed the latest completed ticks, in ascending order
 */
record Job(
        long tick,
        long timeMs,
        int attempts,
        Limits limits,
        long overdueAtMs,
        @Nullable Run running,
        @Nullable Run lastSuccess,
        @Nullable Run lastFailure,
        List<Long> completed) {
    /** A caller that is later than this many ticks only learns that its tick is superseded. */
    static final int KEPT_TICKS = 16;

    private static final long RETRY_STEP_MS = 5_000;
    private static final long MAX_RETRY_MS = 60_000;

    /** See {@link Start}. */
    record Limits(long everyMs, int maxAttempts, long overdueMs) {}

    /** The state of one tick. */
    enum Status {
        DUE,
        RUNNING,
        COMPLETED,
        FAILED,
        SUPERSEDED;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the state of a tick for a caller that allows this many attempts. */
    Status statusOf(long asked, int maxAttempts) {
        if (completed.contains(asked)) {
            return Status.COMPLETED;
        } else if (asked != tick) {
            return asked < tick ? Status.SUPERSEDED : Status.DUE;
        } else if (running != null) {
            return Status.RUNNING;
        }
        return attempts < maxAttempts ? Status.DUE : Status.FAILED;
    }

    /** Returns the state of the latest tick. */
    Status status() {
        return statusOf(tick, limits.maxAttempts());
    }

    /** Returns the record for the time when the lock's holder has this token, or 0 for a free lock. Any other run has failed by then. */
    Job heldBy(long token) {
        return running == null || running.token() == token ? this : failed(running.abandoned());
    }

    /** Returns the run with this token, or null if the record has none. */
    @Nullable
    Run runOf(long token) {
        return Stream.of(running, lastSuccess, lastFailure)
                .filter(run -> run != null && run.token() == token)
                .findAny()
                .orElse(null);
    }

    /** Begins a run of a tick that is {@linkplain Status#DUE due}. {@code job} is null before the first run. */
    static Job begin(@Nullable Job job, Start start, long tick, long token, String host, long nowMs) {
        Limits limits = new Limits(start.everyMs(), start.maxAttempts(), start.overdueMs());
        Job before = job == null ? new Job(-1, 0, 0, limits, 0, null, null, null, List.of()) : job;
        boolean isRetry = tick == before.tick;
        int attempt = isRetry ? before.attempts + 1 : 1;
        return new Job(
                tick,
                isRetry ? before.timeMs : start.timeMs(),
                attempt,
                limits,
                before.overdueAtMs > 0 ? before.overdueAtMs : overdueAt(limits, nowMs),
                new Run(tick, attempt, token, host, nowMs, -1, ""),
                before.lastSuccess,
                before.lastFailure,
                before.completed);
    }

    private static long overdueAt(Limits limits, long nowMs) {
        return limits.overdueMs() == 0 ? 0 : nowMs + limits.overdueMs();
    }

    /** Completes the latest tick with this run. */
    Job succeeded(Run run, long nowMs) {
        List<Long> kept = Stream.concat(completed.stream(), Stream.of(tick))
                .skip(Math.max(0, completed.size() + 1 - KEPT_TICKS))
                .toList();
        return new Job(tick, timeMs, attempts, limits, overdueAt(limits, nowMs), null, run, lastFailure, kept);
    }

    /** Ends the current run of the latest tick as a failure. */
    Job failed(Run run) {
        return new Job(tick, timeMs, attempts, limits, overdueAtMs, null, lastSuccess, run, completed);
    }

    /**
     * Returns how long a host pauses after its own failure. A host that fails immediately must not use up all attempts before a healthy
     * host, whose clock may be behind, has started.
     */
    long retryAfterMs() {
        return Math.min(
                attempts * RETRY_STEP_MS,
                limits.everyMs() == 0 ? MAX_RETRY_MS : Math.min(MAX_RETRY_MS, limits.everyMs() / 4));
    }

    /** Returns for how long the job has been overdue. The result is not positive if it is not. */
    long overdueForMs(long nowMs) {
        return overdueAtMs == 0 ? 0 : nowMs - overdueAtMs;
    }
}
