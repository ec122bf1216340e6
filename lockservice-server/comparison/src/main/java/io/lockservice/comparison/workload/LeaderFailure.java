package io.lockservice.comparison.workload;

import io.lockservice.comparison.load.Crew;
import io.lockservice.comparison.load.Outages;
import io.lockservice.comparison.load.Pace;
import io.lockservice.comparison.load.Participant;
import io.lockservice.comparison.load.Usage;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.system.Cluster;
import io.lockservice.comparison.system.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** How long clients are not served if the leading server fails. */
record LeaderFailure(String name, Kind kind) implements Workload {
    /** Servers may behave differently for a while after one of them was started, or while abandoned sessions end. */
    private static final double SETTLE_SECONDS = 20;

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /** What happens to the leader. */
    enum Kind {
        /** Its process ends, so that its connections break. */
        KILLED,
        /** It is stopped for a while, and its connections stay open. */
        FROZEN
    }

    @Override
    public List<Integer> sizes() {
        return List.of(16);
    }

    @Override
    public void measure(Site site, int clients) throws Exception {
        Cluster cluster = site.cluster();
        Outages outages = new Outages(clients);
        List<Participant> participants = site.participants().take(clients);
        try (Crew crew = Crew.start(participants, Participant::lock, Pace.FULL, 1, outages)) {
            crew.work(SETTLE_SECONDS);
            int leader = cluster.leader();
            Usage before = Usage.now(cluster);
            outages.begin();
            if (kind == Kind.KILLED) {
                cluster.kill(leader);
            } else {
                cluster.freeze(leader);
            }
            boolean isOver = Waiting.until(outages::areOver, PATIENCE);
            if (kind == Kind.KILLED) {
                cluster.start(leader);
            } else {
                cluster.resume(leader);
            }
            if (!isOver) {
                throw new IllegalStateException("some clients were not served again within " + PATIENCE);
            }
            Map<Figure, Double> figures = Rates.cores(Usage.now(cluster).since(before));
            figures.put(Figure.SECONDS, outages.ofAll());
            figures.put(Figure.SLOWEST_SECONDS, outages.ofTheSlowest());
            site.warm(name, clients, figures);
        }
        cluster.awaitReady();
    }
}
