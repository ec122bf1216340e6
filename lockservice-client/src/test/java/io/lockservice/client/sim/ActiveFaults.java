package io.lockservice.client.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The faults that last, and whom they hit now. */
final class ActiveFaults {
    private final SeededRandom random;
    private final Trace trace;
    private final List<Episode> episodes = new ArrayList<>();

    /** {@code percent} of the calls of {@code victims} meet the fault. */
    record Episode(Fault fault, List<String> victims, int percent) {}

    ActiveFaults(SeededRandom random, Trace trace) {
        this.random = random;
        this.trace = trace;
    }

    void begin(Episode episode) {
        episodes.add(episode);
    }

    void end(Episode episode) {
        episodes.remove(episode);
    }

    /** The fault that hits this call of {@code who}, of those that {@code fit}; null if none does. */
    @Nullable
    Fault hit(String who, Predicate<Fault> fit) {
        for (Episode episode : episodes) {
            if (episode.victims().contains(who) && fit.test(episode.fault()) && random.percent(episode.percent())) {
                trace.mark(episode.fault().toString());
                return episode.fault();
            }
        }
        return null;
    }
}
