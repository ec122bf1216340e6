package io.lockservice.comparison.workload;

import io.lockservice.comparison.load.Participants;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Phase;
import io.lockservice.comparison.system.Cluster;
import io.lockservice.comparison.system.Deployment;
import java.io.IOException;
import java.util.Map;

/**
 * Where a workload runs.
 *
 * @param seconds how long to measure each figure
 * @param journal where the figures go
 */
public record Site(Deployment deployment, Cluster cluster, Participants participants, double seconds, Journal journal) {

    /** Receives figures. */
    public interface Journal {
        /** Keeps what a workload has measured once. */
        void add(Phase phase, String workload, int size, Map<Figure, Double> figures) throws IOException;
    }

    /** Returns a copy with another time for each figure. */
    public Site withSeconds(double other) {
        return new Site(deployment, cluster, participants, other, journal);
    }

    void warm(String workload, int size, Map<Figure, Double> figures) throws IOException {
        journal.add(Phase.WARM, workload, size, figures);
    }
}
