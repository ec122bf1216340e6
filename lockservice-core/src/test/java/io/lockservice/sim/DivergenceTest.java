package io.lockservice.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.sim.cluster.Trace;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * A replica whose state differs from that of the others stops, and no other replica does. {@code -Dsim.divergences=N}
 * sets the number of runs. {@link #oneSeedWithAllThatHappens} prints the trace of {@code -Dsim.seed=S}.
 */
class DivergenceTest {
    private static final long SEEDS = Long.getLong("sim.divergences", 200);

    @Test
    void onlyReplicasThatDifferFromTheMajorityStop() {
        LongStream.rangeClosed(1, SEEDS).parallel().forEach(seed -> Divergence.run(seed, Trace.OFF));
    }

    @Test
    void theSameSeedGivesTheSameRun() {
        StringBuilder first = new StringBuilder();
        StringBuilder second = new StringBuilder();
        Divergence.run(1, Trace.to(first::append));
        Divergence.run(1, Trace.to(second::append));
        assertTrue(first.length() > 10_000, "the trace is there");
        assertTrue(first.compareTo(second) == 0, "seed 1 had two lives");
    }

    @Test
    @Tag("manual")
    @EnabledIfSystemProperty(named = "sim.seed", matches = ".+")
    void oneSeedWithAllThatHappens() {
        String seed = System.getProperty("sim.seed");
        Divergence.run(Long.parseLong(seed), Trace.to(System.out::println));
    }
}
