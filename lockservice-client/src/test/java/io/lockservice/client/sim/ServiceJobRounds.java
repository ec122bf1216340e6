package io.lockservice.client.sim;

import io.lockservice.CellException;
import io.lockservice.JobRun;
import io.lockservice.JobWork;
import io.lockservice.Tick;
import io.lockservice.client.service.ServiceParts;
import io.lockservice.client.virtual.Cell;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Hosts of one scheduled job, some of them a tick late, whose work sometimes fails. Each tick is completed by at most one call, and only
 * by work that has finished under its lock. No run of that tick or of an older one follows, and no tick has too many runs.
 */
final class ServiceJobRounds implements Rounds {
    private static final String NAME = Cell.ROOT + "/report";
    private static final Duration PERIOD = Duration.ofSeconds(12);
    private static final int ATTEMPTS = 2;
    private static final Set<String> OUTCOMES = Set.of("tick-failed", "tick-superseded");

    private final World world;
    private final List<Run> runs = new ArrayList<>();

    /** The run with which a call has completed each tick. */
    private final Map<Long, Run> recorded = new HashMap<>();

    private static final class Run {
        final long tick;
        final long token;
        boolean hasFinished;

        Run(long tick, long token) {
            this.tick = tick;
            this.token = token;
        }
    }

    ServiceJobRounds(World world) {
        this.world = world;
    }

    @Override
    public int maxStrands() {
        return 2;
    }

    @Override
    public Future<?> round(Program program, String strand) {
        Host host = new Host(program.service());
        Future<Void> ended = program.inThread(host::call);
        world.beliefs.interest(program.name, NAME, () -> !ended.isComplete());
        return ended;
    }

    private void expectNoRepetition() {
        for (Run success : recorded.values()) {
            world.trace.expect(
                    runs.stream().noneMatch(run -> run.tick <= success.tick && run.token > success.token),
                    () -> "a tick runs although tick " + success.tick + " is completed");
        }
    }

    private final class Host implements JobWork {
        private final Service service;
        private final Program program;
        private final long tick;
        private @Nullable Run last;

        Host(Service service) {
            this.service = service;
            this.program = service.program;
            this.tick = world.time.elapsedMs() / PERIOD.toMillis() + (program.random.percent(20) ? 0 : 1);
        }

        void call(ProgramThread thread) throws InterruptedException {
            Tick asked = Tick.of(tick, PERIOD).maxAttempts(ATTEMPTS);
            long startMs = world.time.elapsedMs();
            try {
                completed(service.call(
                        () -> service.api.once(NAME, asked, this),
                        () -> service.api.async().requestOnce(NAME, asked, this)));
            } catch (CellException failure) {
                boolean isLate = world.time.elapsedMs() - startMs >= PERIOD.toMillis();
                if (!isLate && !OUTCOMES.contains(failure.code())) {
                    service.expectFinal("a tick that still has time", failure);
                }
            }
            thread.await(program.work(4_000));
        }

        private void completed(boolean isOwn) {
            world.trace.expect(
                    runs.stream().anyMatch(run -> run.tick == tick && run.hasFinished),
                    () -> "tick " + tick + " counts as completed, but no run has finished");
            if (isOwn) {
                world.trace.expect(
                        last != null && last.hasFinished, () -> "an unfinished run has completed tick " + tick);
                world.trace.expect(recorded.put(tick, last) == null, () -> "two calls have completed tick " + tick);
                expectNoRepetition();
            }
        }

        /** The work ends early at an interrupt, and sometimes hides that by returning normally after it has seen the loss. */
        @Override
        public void run(JobRun given) throws InterruptedException {
            ProgramThread.awaitTurn();
            Run run = new Run(given.tick(), given.hold().token());
            last = run;
            runs.add(run);
            world.trace.expect(
                    given.tick() == tick
                            && runs.stream().filter(each -> each.tick == tick).count() <= ATTEMPTS,
                    () -> "tick " + tick + " has too many runs");
            expectNoRepetition();
            world.beliefs.lock(program.name, NAME, run.token, () -> ServiceParts.isHeld(given.hold()));
            try {
                ProgramThread.current().await(program.work());
            } catch (InterruptedException e) {
                if (given.hold().isHeld() || program.random.percent(50)) {
                    throw e;
                }
                return;
            }
            if (!world.isCalm() && program.random.percent(35)) {
                throw new UnsupportedOperationException("the job has a bug");
            }
            run.hasFinished = true;
        }
    }
}
