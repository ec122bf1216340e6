package io.lockservice.client.calls;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.Tick;
import io.lockservice.client.protocol.Paths;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** The calls for scheduled jobs. The cell makes their repetition harmless, so none of them has an idempotency key. */
public final class JobApi {
    private JobApi() {}

    /** What the cell says about a tick. {@code attempt} is 0 unless a run has begun. */
    public record TickState(long tick, String status, int attempt, long retryAfterMs) {
        /** Returns whether any host has completed the tick. */
        public boolean isCompleted() {
            return status.equals("completed");
        }
    }

    public record Job(
            String name,
            long tick,
            String status,
            int attempts,
            int maxAttempts,
            boolean overdue,
            @Nullable Run running,
            @Nullable Run lastSuccess,
            @Nullable Run lastFailure,
            JsonNode json) {}

    public record Run(
            long tick,
            String host,
            long startedAt,
            @Nullable Long durationMs,
            String message) {}

    public record JobPage(List<Job> jobs, String next) implements Page {}

    /**
     * Asks whether a tick is due. With the sequencer of the job's lock, the call also begins a run.
     *
     * @param timeMs when the scheduler has started the job, in milliseconds since 1970
     */
    public static ApiCall<TickState> beginTick(String name, Tick tick, long timeMs) {
        JsonObject body = JsonObject.of("timeMs", timeMs);
        tick.number().ifPresent(number -> body.put("tick", number));
        tick.period().ifPresent(period -> body.put("everyMs", period.toMillis()));
        tick.attemptLimit().ifPresent(count -> body.put("maxAttempts", count));
        tick.overdueLimit().ifPresent(time -> body.put("overdueMs", time.toMillis()));
        return ApiCall.of(ApiRequest.query(Paths.job(name)).json(body), TickState.class);
    }

    /** Records the result of the run with this token. {@code failure} says why it has failed, and is null after a success. */
    public static ApiCall<TickState> recordRun(String name, long token, @Nullable String failure) {
        JsonObject body = JsonObject.of("token", token, "succeeded", failure == null, "message", failure);
        return ApiCall.of(
                ApiRequest.of(HttpMethod.PUT, Paths.job(name), false, ApiRequest.Timing.DEFAULT)
                        .json(body),
                TickState.class);
    }

    public static ApiCall<Job> getJob(String name) {
        return ApiCall.of(ApiRequest.get(Paths.job(name)), Job.class);
    }

    /** Lists the jobs at or below {@code prefix}. */
    public static ApiCall<JobPage> listJobs(String prefix, boolean onlyOverdue) {
        return ApiCall.of(ApiRequest.get(Paths.JOBS), JobPage.class)
                .query("prefix", prefix)
                .query("overdue", onlyOverdue);
    }
}
