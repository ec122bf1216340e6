package io.lockservice.client.sim;

import io.lockservice.CellException;
import io.lockservice.Hold;
import io.lockservice.LeaderWork;
import io.lockservice.LockOption;
import io.lockservice.client.virtual.Cell;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Candidates of {@code LockService}, whose work returns, fails or is stopped. In the calm one of them leads, and no other works. */
final class ServiceElectionRounds implements Rounds {
    private final World world;
    private final String name;
    private final Extension extension;
    private final List<Candidate> standing = new ArrayList<>();
    private final List<Hold> working = new ArrayList<>();

    /** What a recipe adds to the election. */
    interface Extension {
        default List<LockOption> options(Program program) {
            return List.of();
        }

        /** Runs at the start of each term. */
        default void leads(Program program, Hold hold) {}
    }

    ServiceElectionRounds(World world) {
        this(world, Cell.ROOT + "/primary", new Extension() {});
    }

    ServiceElectionRounds(World world, String name, Extension extension) {
        this.world = world;
        this.name = name;
        this.extension = extension;
        world.trace.allowError("the leader's work for " + name + " failed");
        // The candidate judges the reason itself.
        world.trace.allowError("this client is no longer a candidate for " + name);
    }

    @Override
    public int maxStrands() {
        return 2;
    }

    @Override
    public Future<?> round(Program program, String strand) {
        Candidate candidate = new Candidate(program.service());
        standing.add(candidate);
        world.beliefs.interest(program.name, name, () -> standing.contains(candidate));
        return program.inThread(candidate::stand).andThen(ended -> standing.remove(candidate));
    }

    @Override
    public void expectSettled() {
        world.trace.expect(
                working.size() == (standing.isEmpty() ? 0 : 1)
                        && working.stream().allMatch(Hold::isHeld),
                () -> name + " has " + standing.size() + " candidates, and work runs under " + working);
    }

    private final class Candidate implements LeaderWork<RuntimeException> {
        private final Service service;
        private final Program program;
        private long maxHoldMs;
        private boolean hasFinished;

        Candidate(Service service) {
            this.service = service;
            this.program = service.program;
        }

        void stand(ProgramThread thread) {
            List<LockOption> options = new ArrayList<>(List.of(
                    LockOption.retryOnError(),
                    LockOption.stopTimeout(Duration.ofMillis(program.random.timeMs(30_000)))));
            options.addAll(extension.options(program));
            maxHoldMs = Holding.limitSometimes(program.random, options, 8_000);
            if (program.random.percent(20)) {
                options.add(LockOption.stopMargin(Duration.ofMillis(program.options.leaseMs() / 4)));
            }
            program.stand().onComplete(over -> thread.interrupt());
            try {
                service.call(() -> elect(options.toArray(LockOption[]::new)));
                world.trace.expect(
                        hasFinished || service.isClosing(),
                        () -> program.name + " is no candidate any more, without a reason");
            } catch (CellException failure) {
                service.expectFinal("the candidacy", failure);
            } catch (InterruptedException e) {
                world.trace.tell(program.name, "has withdrawn");
            }
        }

        private boolean elect(LockOption[] options) throws InterruptedException {
            if (program.random.percent(50)) {
                service.api.elect(name, this, options);
            } else {
                service.await(service.api.async().startCandidacy(name, this, options));
            }
            return true;
        }

        @Override
        public void lead(Hold hold) throws InterruptedException {
            extension.leads(program, hold);
            working.add(hold);
            hasFinished = false;
            try {
                new Holding(service, hold, maxHoldMs).lead();
                hasFinished = hold.isHeld();
            } finally {
                working.remove(hold);
            }
        }
    }
}
