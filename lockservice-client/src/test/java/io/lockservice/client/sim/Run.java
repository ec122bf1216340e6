package io.lockservice.client.sim;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Logger;
import java.util.stream.Stream;

/** One seed: a phase with faults, a calm in which everything must settle, and the end of the programs. */
final class Run {
    /** Longer than the longest lease, the grace period and the longest pause between attempts together. */
    private static final int SETTLING_MS = 120_000;

    private static final int POLL_INTERVAL_MS = 2_000;
    private static final int STEP_MS = 100;

    private final Plan plan;
    private final World world;
    private final Map<Recipe, Rounds> recipes = new EnumMap<>(Recipe.class);
    private final Programs programs;

    private Run(Plan plan) {
        this.plan = plan;
        this.world = new World(plan.seed());
        this.programs = new Programs(world, recipes);
    }

    /** Runs {@code seed} until its end or its first violation. */
    static Trace of(long seed) {
        return of(Plan.of(seed));
    }

    static Trace of(Plan plan) {
        Run run = new Run(plan);
        Trace trace = run.world.trace;
        Logger log = Logger.getLogger("io.lockservice");
        log.setUseParentHandlers(false);
        log.addHandler(trace);
        try {
            run.play();
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            trace.violation("a task has thrown " + e, e);
        } finally {
            log.removeHandler(trace);
            log.setUseParentHandlers(true);
            run.programs.all().forEach(Program::abandonThreads);
        }
        return trace;
    }

    private void play() {
        world.cell.start();
        while (!world.cell.isPrompt()) {
            pass(STEP_MS);
        }
        Operator operator = new Operator(world);
        operator.restrictRoot();
        FaultInjector injector = prepare(operator);
        World.PROGRAMS.forEach(programs::start);
        pass(injector.lengthMs() + 1_000);

        phase("calm");
        world.calm.complete();
        pass(world.untilLastArrivalMs());
        eventually(() -> {
            world.beliefs.expectSameAsCell();
            recipes.values().forEach(Rounds::expectSettled);
        });

        phase("the programs close their recipes");
        world.end.complete();
        eventually(() -> {
            world.futures.expectNoneOpen();
            world.beliefs.expectSameAsCell();
        });

        phase("the programs close their sessions");
        programs.all().forEach(Program::closeSession);
        eventually(() ->
                world.trace.expect(world.cell.sessions().isEmpty(), () -> "the cell keeps " + world.cell.sessions()));
        programs.all().forEach(Program::closeClient);
        eventually(world.futures::expectNoneOpen);
    }

    private void eventually(Runnable expectations) {
        int waitedMs = 0;
        do {
            pass(POLL_INTERVAL_MS);
            waitedMs += POLL_INTERVAL_MS;
        } while (waitedMs < SETTLING_MS && !world.trace.meets(expectations));
        expectations.run();
    }

    private FaultInjector prepare(Operator operator) {
        Recipe first = plan.recipe();
        Recipe second = world.random.percent(25) ? world.random.oneOf(List.of(Recipe.values())) : first;
        Stream.of(first, second).forEach(each -> recipes.computeIfAbsent(each, recipe -> recipe.rounds(world)));
        FaultInjector injector = new FaultInjector(world, programs, operator);
        plan.faults().forEach(injector::plan);
        for (int more = world.random.between(0, 6); more > 0; more--) {
            injector.plan(world.random.oneOf(Fault.ALL));
        }
        return injector;
    }

    private void phase(String name) {
        world.trace.tell("run", name);
    }

    /** The programs check their beliefs after each task. This checks them for programs that are paused, too. */
    private void pass(long ms) {
        for (long passedMs = 0; passedMs < ms; passedMs += STEP_MS) {
            AssertionError violation = world.trace.firstViolation();
            if (violation != null) {
                throw violation;
            }
            world.time.advanceMs(STEP_MS);
            world.beliefs.expectTrue();
        }
    }
}
