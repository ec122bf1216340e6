package io.lockservice.client.evidence;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockservice.client.registry.Balancer;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Service;
import io.lockservice.process.CellProcesses;
import io.vertx.core.Future;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Asks repeatedly for the instances of one service: every replica over HTTP and DNS, and the copy of a client. Each has its own
 * thread.
 */
final class Observers implements AutoCloseable {
    private static final long HTTP_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(40);
    private static final long DNS_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long COPY_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int DNS_TIMEOUT_MS = 400;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final CellProcesses cell;
    private final String service;
    private final NameRegistry registry;
    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(Duration.ofMillis(500)).build();
    private final Queue<Observation> seen = new ConcurrentLinkedQueue<>();
    private final Map<KnownInstance, String> sessions = new ConcurrentHashMap<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean stopping;

    /** Sends one request. */
    private interface Question {
        Observation ask() throws Exception;
    }

    Observers(CellProcesses cell, String service, NameRegistry registry) {
        this.cell = cell;
        this.service = service;
        this.registry = registry;
    }

    void start() throws IOException {
        for (int replica : CellProcesses.ALL) {
            repeat(new Observation.View(Observation.Kind.HTTP, replica), HTTP_REST_NANOS, () -> byHttp(replica));
            SrvQuery question = new SrvQuery(replica, cell.dnsPort(replica), service, DNS_TIMEOUT_MS);
            repeat(new Observation.View(Observation.Kind.DNS, replica), DNS_REST_NANOS, question::ask);
        }
        Balancer balancer = Balancer.roundRobin();
        repeat(new Observation.View(Observation.Kind.COPY, 0), COPY_REST_NANOS, () -> copied(balancer));
    }

    private void repeat(Observation.View view, long restNanos, Question question) {
        Thread thread = new Thread(
                () -> {
                    try {
                        while (!stopping) {
                            seen.add(question.ask());
                            LockSupport.parkNanos(restNanos);
                        }
                    } catch (Exception | AssertionError e) {
                        failures.add(new AssertionError(view + " fails", e));
                    }
                },
                view.toString());
        thread.setDaemon(true);
        thread.start();
    }

    private Observation byHttp(int replica) throws InterruptedException {
        Observation.View view = new Observation.View(Observation.Kind.HTTP, replica);
        long sentNanos = System.nanoTime();
        try {
            HttpResponse<byte[]> answer = http.send(
                    HttpRequest.newBuilder(cell.uri(replica, "/v1/services/" + service))
                            .header("Lockservice-Timeout-Ms", "1000")
                            .timeout(Duration.ofSeconds(2))
                            .build(),
                    HttpResponse.BodyHandlers.ofByteArray());
            long nowNanos = System.nanoTime();
            if (answer.statusCode() != 200) {
                return new Observation(view, sentNanos, nowNanos, Observation.Outcome.REFUSED, Set.of(), 0);
            }
            Set<KnownInstance> instances = new HashSet<>();
            for (JsonNode each : JSON.readTree(answer.body()).path("instances")) {
                KnownInstance instance = new KnownInstance(
                        service, each.path("id").asText(), each.path("port").asInt());
                instances.add(instance);
                sessions.put(instance, each.path("session").asText());
            }
            return new Observation(view, sentNanos, nowNanos, Observation.Outcome.ANSWER, instances, 0);
        } catch (IOException noAnswer) {
            return new Observation(view, sentNanos, System.nanoTime(), Observation.Outcome.SILENCE, Set.of(), 0);
        }
    }

    /** Resolves the service and chooses an instance, as a program does before a call. This must not wait for the cell. */
    private Observation copied(Balancer balancer) {
        long sentNanos = System.nanoTime();
        Future<Service> resolved = registry.resolve(service);
        if (!resolved.succeeded()) {
            throw new AssertionError("a known service was not resolved at once", resolved.cause());
        }
        Service known = resolved.result();
        known.choose(balancer);
        Set<KnownInstance> instances = known.instances().stream()
                .map(each -> new KnownInstance(service, each.id(), each.port()))
                .collect(Collectors.toSet());
        long ageMs = known.ageMs();
        return new Observation(
                new Observation.View(Observation.Kind.COPY, 0),
                sentNanos,
                System.nanoTime(),
                Observation.Outcome.ANSWER,
                instances,
                ageMs);
    }

    /** The session of an instance according to HTTP; null if HTTP has not shown the instance. */
    @Nullable
    String session(KnownInstance instance) {
        return sessions.get(instance);
    }

    /** The last answer of each view, without requests from before {@code nanos}. */
    Map<Observation.View, Observation> lastSince(long nanos) {
        check();
        return seen.stream()
                .filter(each -> each.sentNanos() > nanos)
                .collect(Collectors.toMap(Observation::view, each -> each, (before, after) -> after));
    }

    /** Removes and returns all answers so far. */
    List<Observation> take() {
        check();
        List<Observation> all = new ArrayList<>();
        for (Observation next = seen.poll(); next != null; next = seen.poll()) {
            all.add(next);
        }
        return all;
    }

    private void check() {
        Throwable failure = failures.peek();
        if (failure != null) {
            throw new AssertionError(failure);
        }
    }

    /** Stops the requests. */
    @Override
    public void close() {
        stopping = true;
    }
}
