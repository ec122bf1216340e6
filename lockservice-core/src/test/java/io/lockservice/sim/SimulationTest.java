package io.lockservice.sim;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.sim.cluster.Marks;
import io.lockservice.sim.mutant.Lives;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Runs many simulated cells. {@code -Dsim.seeds=N} sets the number of runs and {@code -Dsim.firstSeed=S} the first
 * seed. {@link #oneSeedWithAllThatHappens} prints the trace of {@code -Dsim.seed=S}.
 */
class SimulationTest {
    private static final long SEEDS = Long.getLong("sim.seeds", 1_000);
    private static final long FIRST_SEED = Long.getLong("sim.firstSeed", 1);

    @Test
    void everyInvariantHoldsInEveryRun() {
        long began = System.nanoTime();
        Marks marks = LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS)
                .parallel()
                .mapToObj(number -> Lives.live(Simulation.seed(number)))
                .collect(Marks::new, Marks::addAll, Marks::addAll);
        System.out.printf(
                Locale.ROOT,
                "simulation: %d seeds in %.1f s: %s%n",
                SEEDS,
                (System.nanoTime() - began) / 1e9,
                marks.counts());
        if (SEEDS >= 250) {
            everyRarePathWasTaken(marks);
        }
    }

    @Test
    @Tag("long")
    void theSameSeedGivesTheSameRun() {
        StringBuilder first = new StringBuilder();
        StringBuilder second = new StringBuilder();
        Lives.live(Simulation.seed(FIRST_SEED), first::append);
        Lives.live(Simulation.seed(FIRST_SEED), second::append);
        assertTrue(first.length() > 10_000, "the trace is there");
        int same = Arrays.mismatch(
                first.toString().toCharArray(), second.toString().toCharArray());
        assertTrue(
                same < 0,
                () -> "seed " + FIRST_SEED + " had two lives: " + around(first, same) + " and " + around(second, same));
    }

    private static String around(StringBuilder life, int place) {
        return life.substring(Math.max(0, place - 300), Math.min(life.length(), place + 100));
    }

    @Test
    @Tag("manual")
    @EnabledIfSystemProperty(named = "sim.seed", matches = ".+")
    void oneSeedWithAllThatHappens() {
        String seed = System.getProperty("sim.seed");
        Lives.live(Long.parseLong(seed), System.out::println);
    }

    private static void everyRarePathWasTaken(Marks marks) {
        assertAll(Stream.of(Plan.Fault.values())
                .map(Plan::livesWith)
                .map(with ->
                        () -> assertTrue(marks.of(with) * 10 >= SEEDS, "there were " + marks.of(with) + " " + with)));
        assertTrue(marks.of("history undecided") * 500 <= SEEDS, "too many histories are undecided");
        assertAll(Stream.of(
                        "restarts",
                        "crashes",
                        "checkpoint taken",
                        "checkpoint refused",
                        "restart from a checkpoint",
                        "epochs",
                        "catch-up from a peer",
                        "checkpoint from a peer",
                        "transfer failed",
                        "transfer resumed",
                        "log dropped",
                        "digests compared",
                        "reconfigured",
                        "removed replica stops",
                        "promise with accepted values",
                        "promise in chunks",
                        "fair value adopted",
                        "gap filled",
                        "unwilling acceptor",
                        "rejections",
                        "resignations",
                        "forward arrived again",
                        "session was over",
                        "sessions end in time though their leader was held up",
                        "session closed",
                        "client slept past its lease",
                        "fence held",
                        "place kept",
                        "files went together",
                        "a crowd was told",
                        "write in its turn",
                        "queue of two seen",
                        "queue order checked",
                        "queue grant over a fail-over",
                        "told no-leader",
                        "told overloaded",
                        "session refused for load",
                        "told storage-full",
                        "told quota-exceeded",
                        "relied on a feature",
                        "a team was kept out",
                        "rules of version 1 seen",
                        "one replica gone back",
                        "upgrade finished",
                        "finish refused",
                        "room on a disk LOW",
                        "room on a disk NONE",
                        "room on a disk ENOUGH",
                        "resigned with a full disk",
                        "told lock-held",
                        "told lock-delayed",
                        "acquired with an old sequencer",
                        "pair of locks taken",
                        "read from a copy",
                        "copy invalidated",
                        "told generation-mismatch",
                        "told session-expired")
                .map(path -> () -> assertTrue(marks.of(path) >= 10, path + " was taken " + marks.of(path) + " times")));
    }
}
