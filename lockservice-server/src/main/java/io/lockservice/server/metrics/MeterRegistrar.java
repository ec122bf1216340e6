package io.lockservice.server.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.stream.LongStream;

/**
 * Registers meters.
 *
 * @param meters the registry
 * @param tags what each of these meters gets
 */
record MeterRegistrar(MeterRegistry meters, Tags tags) {
    static final String BOOLEAN = "boolean";
    static final String SECONDS = "seconds";
    private static final double NANOS_PER_SECOND = 1e9;

    /** The upper bounds of a histogram's buckets. Each bucket is one more series for each label. */
    private static final List<Duration> STEPS = LongStream.of(
                    500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000, 2_500_000,
                    5_000_000)
            .mapToObj(micros -> Duration.of(micros, ChronoUnit.MICROS))
            .toList();

    /** The bounds of a histogram of short durations: from half a millisecond to five seconds. */
    static Duration[] steps() {
        return STEPS.toArray(Duration[]::new);
    }

    /** A registrar whose meters also have this tag. */
    MeterRegistrar tagged(String key, String value) {
        return new MeterRegistrar(meters, tags.and(key, value));
    }

    /** A counter that the caller increments. */
    Counter counter(String name, String unit, String description) {
        return Counter.builder(name)
                .baseUnit(unit)
                .description(description)
                .tags(tags)
                .register(meters);
    }

    /** A value that can rise and fall, and is read only when the metrics are requested. NaN if it is unknown. */
    Meter gauge(String name, String unit, String description, DoubleSupplier value) {
        return Gauge.builder(name, value::getAsDouble)
                .baseUnit(unit)
                .description(description)
                .tags(tags)
                .register(meters);
    }

    /** A value that only grows while the process runs. */
    Meter counter(String name, String unit, String description, DoubleSupplier value) {
        // Micrometer keeps only a weak reference to this object. The function does not need it, but it must live as
        // long as the meter.
        return FunctionCounter.builder(name, meters, _ -> value.getAsDouble())
                .baseUnit(unit)
                .description(description)
                .tags(tags)
                .register(meters);
    }

    /** 1 for true, 0 for false. */
    static double number(boolean is) {
        return is ? 1 : 0;
    }

    /** Converts to seconds. A negative value means that there is none and becomes NaN. */
    static double seconds(long nanos) {
        return nanos < 0 ? Double.NaN : nanos / NANOS_PER_SECOND;
    }
}
