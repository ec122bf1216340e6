package io.lockservice.server.metrics;

import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/** Metrics of the health checks, which start after the metrics. Threading: any thread. */
public final class CheckMeters {
    private volatile IntSupplier unchecked = () -> 0;
    private volatile LongSupplier lateNanos = () -> 0;

    CheckMeters(MeterRegistrar register) {
        register.gauge(
                "lockservice.checks.skipped.instances",
                "instances",
                "Instances in the whole cell whose check no replica can run, so that their status may be out of date",
                () -> unchecked.getAsInt());
        register.gauge(
                "lockservice.checks.late",
                MeterRegistrar.SECONDS,
                "How long the oldest check that is due has waited to start at this replica",
                () -> MeterRegistrar.seconds(lateNanos.getAsLong()));
    }

    /** Sets where the values come from. */
    public void follow(IntSupplier uncheckedInstances, LongSupplier nanosLate) {
        unchecked = uncheckedInstances;
        lateNanos = nanosLate;
    }
}
