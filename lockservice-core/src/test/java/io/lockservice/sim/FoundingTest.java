package io.lockservice.sim;

import io.lockservice.sim.cluster.Trace;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link Founding}. {@code -Dsim.foundings=N} sets the number of runs. {@code -Dsim.seed=S} runs one seed, and prints its trace. */
@Tag("long")
class FoundingTest {
    private static final long SEEDS = Long.getLong("sim.foundings", 30);

    @Test
    void aCellIsFoundedOnlyIfEveryReplicaOfTheFileIsEmpty() {
        String one = System.getProperty("sim.seed");
        if (one == null) {
            LongStream.rangeClosed(1, SEEDS).parallel().forEach(seed -> Founding.run(seed, Trace.OFF));
        } else {
            Founding.run(Long.parseLong(one), Trace.to(System.out::println));
        }
    }
}
