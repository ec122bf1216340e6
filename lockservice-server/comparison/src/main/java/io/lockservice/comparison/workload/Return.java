package io.lockservice.comparison.workload;

import io.lockservice.comparison.load.Crew;
import io.lockservice.comparison.load.Pace;
import io.lockservice.comparison.load.Participant;
import io.lockservice.comparison.load.Tally;
import io.lockservice.comparison.load.Usage;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.system.Cluster;
import io.lockservice.comparison.system.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** How long a killed server takes to be a full member again while clients write. */
record Return(String name, List<Integer> sizes) implements Workload {
    /** How long the server is away, and so how much it has missed. */
    private static final double AWAY_SECONDS = 10;

    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @Override
    public void measure(Site site, int clients) throws Exception {
        Cluster cluster = site.cluster();
        List<Participant> participants = site.participants().take(clients);
        try (Crew crew = Crew.start(participants, Participant::write, Pace.FULL, 1, new Tally(clients))) {
            int leader = cluster.leader();
            int follower = cluster.servers().stream()
                    .filter(each -> each != leader)
                    .findFirst()
                    .orElseThrow();
            cluster.kill(follower);
            crew.work(AWAY_SECONDS);
            Usage before = Usage.now(cluster);
            cluster.start(follower);
            if (!Waiting.until(site.deployment()::isComplete, PATIENCE)) {
                throw new IllegalStateException("server " + follower + " did not return within " + PATIENCE);
            }
            Usage used = Usage.now(cluster).since(before);
            Map<Figure, Double> figures = Rates.cores(used);
            figures.put(Figure.SECONDS, used.seconds());
            site.warm(name(), clients, figures);
        }
    }
}
