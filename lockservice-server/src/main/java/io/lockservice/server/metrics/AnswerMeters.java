package io.lockservice.server.metrics;

import io.lockservice.api.Request;
import io.lockservice.request.Footprint;
import io.lockservice.request.RequestKind;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;

/**
 * How long the cell takes to answer, by what clients ask for. Requests that may wait for something else, such as a
 * lock, are left out, because their duration says nothing about the cell. Any thread.
 */
final class AnswerMeters {
    private final Timer reads;
    private final Timer writes;
    private final Timer locks;
    private final Timer sessions;

    AnswerMeters(MeterRegistry meters) {
        reads = timer(meters, "read");
        writes = timer(meters, "write");
        locks = timer(meters, "lock");
        sessions = timer(meters, "session");
    }

    private static Timer timer(MeterRegistry meters, String kind) {
        return Timer.builder("lockservice.answers")
                .description("Latency of requests, excluding requests that ask to wait for a lock or an event")
                .tag("kind", kind)
                .serviceLevelObjectives(MeterRegistrar.steps())
                .register(meters);
    }

    /** Whether the time until the answer to {@code request} depends on the cell alone. */
    static boolean isPrompt(Request request) {
        return Footprint.operation(request).waitMs() == 0;
    }

    void answered(Request request, long nanos) {
        of(request).record(nanos, TimeUnit.NANOSECONDS);
    }

    private Timer of(Request request) {
        return switch (RequestKind.of(request).group()) {
            case SHORT_READ, LONG_READ -> reads;
            case WRITE -> writes;
            case LOCK -> locks;
            case SESSION -> sessions;
        };
    }
}
