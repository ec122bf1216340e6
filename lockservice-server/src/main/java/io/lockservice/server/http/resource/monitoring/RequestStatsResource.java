package io.lockservice.server.http.resource.monitoring;

import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.json.JsonText;
import java.util.List;
import java.util.function.Supplier;
import tools.jackson.core.JsonGenerator;

/** {@code GET /v1/cell/history}: requests and latency of the last hour, as this replica has counted them. */
public record RequestStatsResource(int replica, Supplier<List<Sample>> samples) {

    /** The length of a sample. */
    public static final int INTERVAL_MS = 10_000;

    /** The largest number of samples: one hour. */
    public static final int MAX_SAMPLES = 360;

    private static final double STEPS_PER_MS = 1_000;

    /**
     * One interval of the history.
     *
     * @param atMs when it began, in milliseconds since 1970
     * @param requests requests that ended in it
     * @param failed those of them whose status is 500 or more
     * @param p50Ms half of the cell's answers took at most this long. NaN if there was none
     * @param p99Ms 99 % of the cell's answers took at most this long. NaN if there was none
     */
    public record Sample(long atMs, long requests, long failed, double p50Ms, double p99Ms) {}

    public void show(Exchange exchange) {
        exchange.sendJson(200, json -> {
            json.writeNumberProperty("replica", replica);
            json.writeNumberProperty("intervalMs", INTERVAL_MS);
            JsonText.objects(json, "samples", samples.get(), RequestStatsResource::sample);
        });
    }

    private static void sample(JsonGenerator json, Sample sample) {
        json.writeNumberProperty("at", sample.atMs());
        json.writeNumberProperty("requests", sample.requests());
        json.writeNumberProperty("failed", sample.failed());
        milliseconds(json, "p50Ms", sample.p50Ms());
        milliseconds(json, "p99Ms", sample.p99Ms());
    }

    private static void milliseconds(JsonGenerator json, String field, double value) {
        if (Double.isNaN(value)) {
            json.writeNullProperty(field);
        } else {
            json.writeNumberProperty(field, Math.round(value * STEPS_PER_MS) / STEPS_PER_MS);
        }
    }
}
