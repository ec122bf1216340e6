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
                "Number of service instances in the cell whose health check no replica can run. Their status may be out of date",
                () -> unchecked.getAsInt());
        register.gauge(
                "lockservice.checks.late",
                MeterRegistrar.SECONDS,
                "How long the most overdue health check has been waiting to start on this replica",
                () -> MeterRegistrar.seconds(lateNanos.getAsLong()));
    }

    /** Sets where the values come from. */
    public void follow(IntSupplier uncheckedInstances, LongSupplier nanosLate) {
        unchecked = uncheckedInstances;
        lateNanos = nanosLate;
    }
}
