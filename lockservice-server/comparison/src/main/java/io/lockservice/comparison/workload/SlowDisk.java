package io.lockservice.comparison.workload;

import io.lockservice.comparison.load.Crew;
import io.lockservice.comparison.load.Operation;
import io.lockservice.comparison.load.Participant;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Subject;
import java.util.List;
import java.util.Map;

/**
 * Locks, hand-offs and writes of servers whose syncs are slow.
 *
 * @param syncMs how long such a sync takes, as measured
 */
public record SlowDisk(Stage stage, Site site, double syncMs) {
    /** Each client's operations of one kind in a pass of the warm-up. */
    private static final int PASS = 40;

    /** Warms up, and measures in turns. */
    public void run() throws Exception {
        stage.warmUp(() -> {
            List<Participant> all = site.participants().take(Subject.SLOW_WRITES.size());
            Crew.repeat(all, Participant::lockShared, 1);
            Crew.repeat(all, Participant::lock, PASS);
            Crew.repeat(all, Participant::write, 2 * PASS);
        });
        stage.endTurnOfWrites();
        stage.repeat(() -> {
            handOffs(Subject.SLOW_HAND_OFFS_OF_FEW);
            handOffs(Subject.SLOW_HAND_OFFS);
            rate(Subject.SLOW_LOCKS_ALONE, Participant::lock, 1);
            rate(Subject.SLOW_WRITES_ALONE, Participant::write, 1);
            rate(Subject.SLOW_LOCKS_OF_FEW, Participant::lock, 1);
            rate(Subject.SLOW_WRITES_OF_FEW, Participant::write, 1);
            rate(Subject.SLOW_LOCKS, Participant::lock, Rates.LONG_TIMES);
            rate(Subject.SLOW_WRITES, Participant::write, Rates.LONG_TIMES);
            stage.endTurnOfWrites();
        });
    }

    private void rate(Subject subject, Operation operation, double times) {
        stage.measure(subject, clients -> {
            Map<Figure, Double> figures = measure(clients, operation, times);
            figures.put(Figure.SYNCS, figures.getOrDefault(Figure.P50_MS, 0.0) / syncMs);
            return figures;
        });
    }

    /** A client's own latency is mostly its wait in the queue, so this counts the syncs from one grant to the next. */
    private void handOffs(Subject subject) {
        stage.measure(subject, clients -> {
            Map<Figure, Double> figures = measure(clients, Participant::lockShared, 1);
            figures.put(Figure.SYNCS, 1_000 / figures.getOrDefault(Figure.PER_SECOND, 0.0) / syncMs);
            return figures;
        });
    }

    private Map<Figure, Double> measure(int clients, Operation operation, double times) throws Exception {
        Map<Figure, Double> figures = new Rates(site, operation, 1)
                .measure(site.participants().take(clients), Rates.SETTLE_SECONDS, times * site.seconds());
        figures.put(Figure.SYNC_MS, syncMs);
        return figures;
    }
}
