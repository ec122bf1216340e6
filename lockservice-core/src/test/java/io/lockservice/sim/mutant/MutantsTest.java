package io.lockservice.sim.mutant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.sim.SeedsThatFoundBugsTest;
import io.lockservice.sim.Simulation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The simulation must detect every planted fault. {@code -Dsim.mutant=TEXT} only tests faults whose name contains the
 * text. Most runs do not detect most faults, so {@code seeds-that-notice-mutants.txt} lists the seeds to try first.
 */
@Tag("mutants")
class MutantsTest {
    private static final long SEEDS = Long.getLong("sim.mutantSeeds", 400);
    private static final int VARIATIONS = 50;

    private final Map<String, Long> noticedBy = noticedBy();
    private final MutantCompiler compiler = new MutantCompiler();
    private final Map<String, byte[]> seamed = compiler.seamed();

    @Test
    void everyPlantedFaultIsNoticed() {
        everyoneIsNoticed(Mutants.ALL, SeedRunner.class, lives());
    }

    @Test
    void everyUntrueAnswerAboutHealthIsNoticed() {
        List<Long> seeds = LongStream.rangeClosed(1, SEEDS)
                .map(Simulation::siteSeed)
                .boxed()
                .toList();
        everyoneIsNoticed(Mutants.OF_HEALTH, SeedRunner.class, seeds);
    }

    @Test
    void everyObserverThatCountsIsNoticed() {
        everyoneIsNoticed(
                Mutants.OF_OBSERVERS,
                SeedRunner.class,
                LongStream.rangeClosed(1, SEEDS)
                        .map(Simulation::observerSeed)
                        .boxed()
                        .toList());
    }

    @Test
    void everyRuleThatTurnsAMildFaultIntoAnOutageIsNoticed() {
        everyoneIsNoticed(
                Mutants.OF_PROGRESS,
                SeedRunner.class,
                LongStream.rangeClosed(1, SEEDS)
                        .map(Simulation::mildSeed)
                        .boxed()
                        .toList());
    }

    @Test
    void everyRuleThatLetsOneReplicaStopTheCellIsNoticed() {
        everyoneIsNoticed(
                Mutants.OF_GRAY_FAILURES,
                SeedRunner.class,
                LongStream.rangeClosed(1, SEEDS)
                        .map(Simulation::graySeed)
                        .boxed()
                        .toList());
    }

    @Test
    void everyFaultInComparingStatesIsNoticed() {
        everyoneIsNoticed(Mutants.OF_DIVERGENCE, DivergenceRunner.class, List.of());
    }

    @Test
    void everySecondFoundingIsNoticed() {
        everyoneIsNoticed(Mutants.OF_FOUNDING, FoundingRunner.class, List.of());
    }

    private void everyoneIsNoticed(List<Mutant> mutants, Class<?> runner, List<Long> seedsBefore) {
        String wanted = System.getProperty("sim.mutant", "");
        List<Long> seeds = new ArrayList<>(seedsBefore);
        LongStream.rangeClosed(1, SEEDS).map(Simulation::seed).forEach(seeds::add);
        LongStream.rangeClosed(1, SEEDS / 8).map(Simulation::skippingSeed).forEach(seeds::add);
        List<String> unnoticed = mutants.parallelStream()
                .filter(mutant -> mutant.name().contains(wanted))
                .filter(mutant -> !isNoticed(mutant, runner, seeds))
                .map(Mutant::name)
                .toList();
        assertEquals(
                List.of(),
                unnoticed,
                "mutants that live through " + SEEDS
                        + " seeds; repeat one with: .ci/test MutantsTest -Dsim.mutant='NAME'");
    }

    @Test
    void withoutAPlantedFaultNothingIsNoticed() throws ReflectiveOperationException {
        for (Class<?> type : List.of(SeedRunner.class, DivergenceRunner.class, FoundingRunner.class)) {
            LongFunction<?> runner = runner(seamed, type);
            assertTrue(LongStream.rangeClosed(1, 3).allMatch(seed -> "".equals(runner.apply(seed))));
        }
    }

    @Test
    void aMutantThatNoLongerAppliesFailsTheTest() {
        Mutant stale = new Mutant("stale", "replica/Replica", "this text is nowhere", "");
        Mutant ambiguous = new Mutant("ambiguous", "replica/Replica", "import", "");
        assertThrows(IllegalStateException.class, () -> compiler.compile(stale));
        assertThrows(IllegalStateException.class, () -> compiler.compile(ambiguous));
    }

    private boolean isNoticed(Mutant mutant, Class<?> type, List<Long> seeds) {
        long began = System.nanoTime();
        LongFunction<?> runner;
        try {
            Map<String, byte[]> planted = new HashMap<>(seamed);
            planted.putAll(compiler.compile(mutant));
            runner = runner(planted, type);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
        for (long seed : startingWith(noticedBy.get(mutant.name()), seeds)) {
            Object violated = runner.apply(seed);
            if (!"".equals(violated)) {
                report(mutant, "noticed by " + violated + " at seed " + seed, began);
                return true;
            }
        }
        report(mutant, "NOT NOTICED", began);
        return false;
    }

    private static List<Long> startingWith(@Nullable Long first, List<Long> seeds) {
        List<Long> all = new ArrayList<>(first == null ? List.of() : Simulation.variationsOf(first, VARIATIONS));
        all.addAll(seeds);
        return all;
    }

    /** A seed that detects each fault, by the name of the fault. */
    private static Map<String, Long> noticedBy() {
        Map<String, Long> seeds = new HashMap<>();
        for (String line : SeedsThatFoundBugsTest.lines("/seeds-that-notice-mutants.txt")) {
            String[] seedAndName = line.split(" +", 2);
            seeds.put(seedAndName[1], Long.valueOf(seedAndName[0]));
        }
        return seeds;
    }

    /** The seeds of runs in which something rare happens. */
    private static List<Long> lives() {
        return SeedsThatFoundBugsTest.seeds();
    }

    private static LongFunction<?> runner(Map<String, byte[]> planted, Class<?> type)
            throws ReflectiveOperationException {
        return (LongFunction<?>) new MutantLoader(planted)
                .loadClass(type.getName())
                .getDeclaredConstructor()
                .newInstance();
    }

    private static void report(Mutant mutant, String what, long began) {
        System.out.printf(Locale.ROOT, "mutant: %-55s %s (%.1f s)%n", mutant, what, (System.nanoTime() - began) / 1e9);
    }
}
