package io.lockservice.comparison.registry;

import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.system.Calls;
import io.lockservice.comparison.system.Cluster;
import io.lockservice.comparison.system.Waiting;
import io.lockservice.comparison.workload.Rates;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/** Takes the figures of one registry whose servers run. Requests go to the servers in turn. */
record Measured(Registry registry, Cluster cluster, Calls calls, AtomicInteger changed) {
    private static final String WEB = "web";
    private static final int INSTANCES = 20;

    private static final int CHECKED_IN_A_SERVICE = 50;
    private static final long PAUSE_MS = 20;

    private int port(int number) {
        return registry.httpPorts().get(number % registry.httpPorts().size());
    }

    private Future<?> put(int number, Calls.Json put) {
        return calls.send(HttpMethod.PUT, port(number), put);
    }

    void fill() {
        registry.prepare(calls);
        Calls.repeat(1, i -> i < INSTANCES, i -> put(i, registry.register(WEB, "i" + i, "127.0.1." + (i + 1), 8080)));
    }

    /** The time from sending a change to one server until a long poll at another has it. */
    Map<Figure, Double> watch(int changes) throws IOException, InterruptedException {
        Histogram times = new Histogram(3);
        for (int i = 0; i < changes; i++) {
            int port = 20_000 + changed.incrementAndGet();
            String index =
                    calls.get(port(i), registry.lookup(WEB)).await().headers().get(registry.indexHeader());
            Future<Long> told = calls.get(port(i), registry.watch(WEB, index))
                    .map(reply -> reply.body().toString().contains(":" + port) ? System.nanoTime() : 0L);
            TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
            long startNanos = System.nanoTime();
            put(i + 1, registry.register(WEB, "i0", "127.0.1.1", port)).await();
            if (told.await() == 0) {
                throw new IOException("a watcher of " + registry.name() + " got a reply without the change");
            }
            times.recordValue(told.await() - startNanos);
        }
        return Rates.times(times);
    }

    Map<Figure, Double> http(int open, double seconds) throws IOException {
        if (count(WEB) != INSTANCES) {
            throw new IOException(registry.name() + " does not return all instances");
        }
        return Rates.of(
                cluster,
                seconds,
                (times, endNanos) -> Calls.repeat(open, _ -> System.nanoTime() - endNanos < 0, i -> {
                    long beginNanos = System.nanoTime();
                    return calls.get(port(i), registry.lookup(WEB))
                            .onSuccess(_ -> times.recordValue(System.nanoTime() - beginNanos));
                }));
    }

    Map<Figure, Double> dns(int open, double seconds) {
        return Rates.of(
                cluster,
                seconds,
                (times, endNanos) ->
                        DnsLookups.ask(registry.dnsPorts(), registry.dnsName(WEB), INSTANCES, open, endNanos, times));
    }

    private int count(String service) {
        return registry.count(
                calls.get(port(0), registry.lookup(service)).await().body());
    }

    /** Registers the checked instances with the numbers from {@code from} to {@code to}. */
    void addChecked(int from, int to, int port, String path) {
        Calls.repeat(
                8,
                i -> from + i < to,
                i -> put(
                        i,
                        registry.registerChecked(
                                "s" + (from + i) / CHECKED_IN_A_SERVICE, "i" + (from + i), port, path)));
    }

    /** Deletes all services of a cell. */
    void deleteAll() {
        calls.send(HttpMethod.DELETE, port(0), "/v1/nodes/ls/local/services?recursive=true")
                .await();
    }

    /** Waits until exactly {@code up} of the first {@code all} checked instances are healthy. */
    void awaitChecked(int all, int up) throws IOException, InterruptedException {
        if (!Waiting.until(
                () -> IntStream.range(0, (all + CHECKED_IN_A_SERVICE - 1) / CHECKED_IN_A_SERVICE)
                                .map(service -> count("s" + service))
                                .sum()
                        == up,
                Duration.ofMinutes(2))) {
            throw new IOException(registry.name() + " does not find " + up + " healthy instances");
        }
    }
}
