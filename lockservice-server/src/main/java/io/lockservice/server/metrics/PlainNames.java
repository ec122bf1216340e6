package io.lockservice.server.metrics;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.micrometer.prometheusmetrics.PrometheusNamingConvention;
import org.jspecify.annotations.Nullable;

/**
 * Omits units that only repeat what is counted from the Prometheus names of this product's metrics:
 * {@code lockservice_sessions}, not {@code lockservice_sessions_sessions}. JVM metrics keep their usual names.
 */
final class PlainNames extends PrometheusNamingConvention {
    private static final String OURS = "lockservice.";

    @Override
    public String name(String name, Meter.Type type, @Nullable String baseUnit) {
        boolean measured = BaseUnits.BYTES.equals(baseUnit) || MeterRegistrar.SECONDS.equals(baseUnit);
        return super.name(name, type, measured || !name.startsWith(OURS) ? baseUnit : null);
    }
}
