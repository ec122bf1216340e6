package io.lockservice.comparison.workload;

import io.lockservice.comparison.load.Operation;
import io.lockservice.comparison.load.Pace;
import io.lockservice.comparison.load.Participant;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Phase;
import java.util.List;
import java.util.Map;

/**
 * How many operations a second a number of clients get done if each begins the next one when the last one is over.
 *
 * @param inFlight how many operations each client has at a time
 */
public record Throughput(String name, List<Integer> sizes, int inFlight, Operation operation) implements Workload {
    static final List<Throughput> ALL = List.of(
            new Throughput("locks", List.of(1, 16, 64, 256), 1, Participant::lock),
            new Throughput("hand-offs", List.of(32), 1, Participant::lockShared),
            new Throughput("writes", List.of(1, 64, 256), 1, Participant::write),
            new Throughput("pipelined-writes", List.of(256), 16, Participant::write),
            new Throughput("reads", List.of(64, 256), 1, Participant::read));

    @Override
    public void measure(Site site, int clients) throws Exception {
        site.warm(name, clients, figures(site, clients));
    }

    /** Measures it without adding the figures to the results. */
    Map<Figure, Double> figures(Site site, int clients) throws Exception {
        return new Rates(site, operation, inFlight).measure(clients, Pace.FULL, Rates.SETTLE_SECONDS, site.seconds());
    }

    /** Measures it from the first operation on. */
    public void measureCold(Site site, int clients) throws Exception {
        Rates rates = new Rates(site, operation, inFlight);
        site.journal().add(Phase.FIRST_MINUTE, name, clients, rates.measure(clients, Pace.FULL, 0, site.seconds()));
    }
}
