package io.lockservice.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.sim.cluster.Trace;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A replica whose state differs from that of the others stops, and no other replica does. {@code -Dsim.divergences=N}
 * sets the number of runs. {@code -Dsim.seed=S} runs one seed and prints everything that happens.
 */
@Tag("long")
class DivergenceTest {
    private static final long SEEDS = Long.getLong("sim.divergences", 200);

    @Test
    void onlyReplicasThatDifferFromTheMajorityStop() {
        String one = System.getProperty("sim.seed");
        if (one == null) {
            LongStream.rangeClosed(1, SEEDS).parallel().forEach(seed -> Divergence.run(seed, Trace.OFF));
        } else {
            Divergence.run(Long.parseLong(one), Trace.to(System.out::println));
        }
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
}
