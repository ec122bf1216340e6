package io.lockservice.comparison.http;

import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Subject;
import io.lockservice.comparison.system.Calls;
import io.lockservice.comparison.workload.Rates;
import io.lockservice.comparison.workload.Stage;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;

/** The order of the measurements and turns for locks by plain HTTP. Locks go to the servers in turn, as through a proxy. */
public record HttpProgramme(Stage stage, HttpLock lock, List<Integer> ports) {
    /** Measures on kept connections, and with a new one for each request, as {@code curl} makes. */
    public void run() throws Exception {
        Vertx vertx = Vertx.vertx(new VertxOptions().setPreferNativeTransport(true));
        Calls kept = new Calls(vertx, true);
        Calls fresh = new Calls(vertx, false);
        double seconds = stage.settings().seconds();
        stage.warmUp(() -> {
            locks(kept, Subject.HTTP_LOCKS.size(), seconds);
            locks(fresh, Subject.HTTP_LOCKS.size(), seconds);
        });
        stage.endTurnOfWrites();
        stage.repeat(() -> {
            stage.measure(Subject.HTTP_LOCKS_ALONE, clients -> locks(kept, clients, seconds));
            stage.measure(Subject.CURL_LOCKS_ALONE, clients -> locks(fresh, clients, seconds));
            stage.measure(Subject.HTTP_LOCKS, clients -> locks(kept, clients, Rates.LONG_TIMES * seconds));
            stage.measure(Subject.CURL_LOCKS, clients -> locks(fresh, clients, Rates.LONG_TIMES * seconds));
            stage.endTurnOfWrites();
        });
    }

    private Map<Figure, Double> locks(Calls calls, int clients, double seconds) {
        Queue<String> free = new ConcurrentLinkedQueue<>(
                IntStream.range(0, clients).mapToObj(i -> "lock-" + i).toList());
        return Rates.of(
                stage.cluster(),
                seconds,
                (times, endNanos) -> Calls.repeat(clients, _ -> System.nanoTime() - endNanos < 0, i -> {
                    String name = free.remove();
                    long beginNanos = System.nanoTime();
                    return lock.takeAndRelease(calls, ports.get(i % ports.size()), name)
                            .andThen(_ -> {
                                times.recordValue(System.nanoTime() - beginNanos);
                                free.add(name);
                            });
                }));
    }
}
