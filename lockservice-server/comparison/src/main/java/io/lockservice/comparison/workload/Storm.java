package io.lockservice.comparison.workload;

import io.lockservice.comparison.load.Crew;
import io.lockservice.comparison.load.Outages;
import io.lockservice.comparison.load.Pace;
import io.lockservice.comparison.load.Participant;
import io.lockservice.comparison.load.Usage;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.system.Client;
import io.lockservice.comparison.system.Deployment;
import io.lockservice.comparison.system.Fleet;
import io.lockservice.comparison.system.Limits;
import io.lockservice.comparison.system.SessionGroup;
import io.lockservice.comparison.system.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** How long clients take that all connect at once, and what that does to those that are connected already. */
final class Storm {
    private static final int WRITERS = 6;
    private static final int WRITES_PER_SECOND = 10;
    private static final int FIRST_WRITES = 200;
    private static final int SESSIONS = 60;
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private Storm() {}

    static Map<Figure, Double> measure(Site site, int clients) throws Exception {
        Limits.checkConnections(clients);
        Deployment deployment = site.deployment();
        List<Participant> writers = site.participants().take(WRITERS);
        try (SessionGroup sessions = deployment.openSessions(SESSIONS, Duration.ofSeconds(Client.LEASE_SECONDS));
                Fleet fleet = new Fleet(deployment.tls())) {
            // The first clients load the fleet's own code, and show a broken setup.
            for (int number = 0; number < deployment.servers(); number++) {
                fleet.join(deployment, number).await(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            }
            Crew.repeat(writers, Participant::write, FIRST_WRITES);
            Usage.awaitQuiet(site.cluster());
            long term = term(site);
            Outages outages = new Outages(WRITERS);
            outages.begin();
            Map<Figure, Double> figures;
            try (Crew crew = Crew.start(
                    writers, Participant::write, Pace.steady(WRITERS * WRITES_PER_SECOND, WRITERS), 1, outages)) {
                figures = connect(site, fleet, clients);
                // A session that has ended shows with its next keep-alive.
                crew.work(Client.LEASE_SECONDS / 2.0);
                outages.end();
                figures.put(Figure.SLOWEST_SECONDS, outages.ofTheSlowest());
            }
            figures.put(Figure.LOST_SESSIONS, (double) sessions.lost());
            figures.put(Figure.LEADER_CHANGES, (double) (term(site) - term));
            return figures;
        }
    }

    private static Map<Figure, Double> connect(Site site, Fleet fleet, int clients) throws InterruptedException {
        CountDownLatch outside = new CountDownLatch(clients);
        Usage before = Usage.now(site.cluster());
        Histogram times = new ConcurrentHistogram(3);
        long beginNanos = System.nanoTime();
        for (int number = 0; number < clients; number++) {
            fleet.join(site.deployment(), number).onSuccess(_ -> {
                times.recordValue(System.nanoTime() - beginNanos);
                outside.countDown();
            });
        }
        if (!outside.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
            System.out.println(
                    outside.getCount() + " clients were not in; the storm counts with " + PATIENCE.toSeconds() + " s");
        }
        Usage used = Usage.now(site.cluster()).since(before);
        Map<Figure, Double> figures = Rates.costs(used, clients - outside.getCount());
        figures.put(Figure.SECONDS, used.seconds());
        figures.put(
                Figure.FAILURES,
                fleet.failures().values().stream()
                        .mapToDouble(Integer::doubleValue)
                        .sum());
        fleet.failures().forEach((reason, count) -> System.out.println(count + " attempts failed: " + reason));
        figures.putAll(Rates.times(times));
        return figures;
    }

    private static long term(Site site) throws IOException, InterruptedException {
        int leader = site.cluster().leader();
        long[] term = {0};
        boolean isKnown = Waiting.until(
                () -> {
                    term[0] = site.deployment().term(leader);
                    return term[0] > 0;
                },
                PATIENCE);
        if (!isKnown) {
            throw new IOException("server " + leader + " does not tell its term");
        }
        return term[0];
    }
}
