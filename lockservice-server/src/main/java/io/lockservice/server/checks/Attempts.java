package io.lockservice.server.checks;

import io.lockservice.share.FairLimiter;
import io.lockservice.share.Tenant;
import io.vertx.core.Future;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;

/**
 * The attempts that wait for their start. Tenants take turns, and one that has its share of the connections is passed over. Threading: the
 * event loop of the checks.
 */
final class Attempts {
    /** These two limit the CPU time that checks take, also with TLS. Beyond them, attempts are late. */
    static final int MAX_IN_A_TICK = 250;

    private static final long LONGEST_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

    private final FairLimiter connections;
    private final LongSupplier nanoClock;

    /** The tenant whose turn it is comes first. No line is empty. */
    private final Map<Tenant, Set<Waiting>> lines = new LinkedHashMap<>();

    private static final class Waiting {
        final int connections;
        final long sinceNanos;
        final Function<IntPredicate, Future<?>> start;

        Waiting(int connections, long sinceNanos, Function<IntPredicate, Future<?>> start) {
            this.connections = connections;
            this.sinceNanos = sinceNanos;
            this.start = start;
        }
    }

    /** Another thread reads {@code connections}, so each use holds its monitor. */
    Attempts(FairLimiter connections, LongSupplier nanoClock) {
        this.connections = connections;
        this.nanoClock = nanoClock;
    }

    /**
     * Adds an attempt, which has its connections until its future completes.
     *
     * @param start gets a way to ask for another number of connections
     * @return an action that takes the attempt out of the queue, if it is still there
     */
    Runnable add(Tenant tenant, int expectedConnections, Function<IntPredicate, Future<?>> start) {
        Waiting attempt = new Waiting(Math.max(1, expectedConnections), nanoClock.getAsLong(), start);
        lines.computeIfAbsent(tenant, _ -> new LinkedHashSet<>()).add(attempt);
        return () -> lines.computeIfPresent(tenant, (_, line) -> {
            line.remove(attempt);
            return line.isEmpty() ? null : line;
        });
    }

    /** Starts the attempts of one tick. */
    void startSome() {
        long endNanos = nanoClock.getAsLong() + LONGEST_TICK_NANOS;
        Map<Tenant, Set<Waiting>> refused = new LinkedHashMap<>();
        int started = 0;
        while (!lines.isEmpty() && started < MAX_IN_A_TICK && (started == 0 || nanoClock.getAsLong() - endNanos < 0)) {
            Tenant tenant = lines.keySet().iterator().next();
            Set<Waiting> line = Objects.requireNonNull(lines.remove(tenant));
            Waiting first = line.iterator().next();
            FairLimiter.Part part = connections.part(tenant);
            if (!resize(part, first.connections)) {
                refused.put(tenant, line);
                continue;
            }
            line.remove(first);
            if (!line.isEmpty()) {
                lines.put(tenant, line);
            }
            started++;
            first.start.apply(count -> resize(part, count)).onComplete(_ -> resize(part, 0));
        }
        lines.putAll(refused);
    }

    private boolean resize(FairLimiter.Part part, int count) {
        synchronized (connections) {
            return part.resize(count);
        }
    }

    /** Since when the oldest attempt has waited, or {@code nowNanos} if none waits. */
    long oldestNanos(long nowNanos) {
        return nowNanos
                - lines.values().stream()
                        .mapToLong(line -> nowNanos - line.iterator().next().sinceNanos)
                        .reduce(0, Math::max);
    }
}
