package io.lockservice.comparison.workload;

import io.lockservice.comparison.load.Crew;
import io.lockservice.comparison.load.Pace;
import io.lockservice.comparison.load.Participant;
import io.lockservice.comparison.load.Tally;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.system.Cluster;
import io.lockservice.comparison.system.Waiting;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** What clients notice when the servers restart one at a time with SIGTERM, the leader last. */
final class RollingRestart {
    /** A load that each system can carry with two servers, while the third server starts on the same cores. */
    private static final double WRITES_PER_SECOND = 200;

    private static final double SETTLE_SECONDS = 3;
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private RollingRestart() {}

    static Map<Figure, Double> measure(Site site, int clients) throws Exception {
        Cluster cluster = site.cluster();
        List<Participant> participants = site.participants().take(clients);
        Tally tally = new Tally(clients);
        try (Crew crew =
                Crew.start(participants, Participant::write, Pace.steady(WRITES_PER_SECOND, clients), 1, tally)) {
            crew.work(SETTLE_SECONDS);
            int leader = cluster.leader();
            tally.open();
            for (int server : cluster.servers().stream()
                    .sorted(Comparator.comparing(each -> each == leader))
                    .toList()) {
                cluster.stop(server);
                cluster.start(server);
                if (!Waiting.until(site.deployment()::isComplete, PATIENCE)) {
                    throw new IllegalStateException("server " + server + " has not recovered within " + PATIENCE);
                }
                crew.work(SETTLE_SECONDS);
            }
        } finally {
            site.participants().close();
        }
        return Map.of(Figure.FAILURES, (double) tally.failures(), Figure.LONGEST_MS, tally.latencyMs(100));
    }
}
