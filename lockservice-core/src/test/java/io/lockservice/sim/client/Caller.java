package io.lockservice.sim.client;

import static io.lockservice.sim.cluster.Scheduler.MS;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.ProblemCode;
import io.lockservice.replica.Input;
import io.lockservice.sim.cluster.Cluster;
import io.lockservice.sim.cluster.Host;
import io.lockservice.sim.cluster.Scheduler;
import io.lockservice.sim.cluster.Trace;
import io.lockservice.sim.invariant.AnswersChecked;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls of a client to a random replica, over a network that loses requests and answers. Retries a call through
 * another replica if it is refused or times out.
 */
final class Caller {
    private static final long PATIENCE_NANOS = 50 * MS;

    private final Cluster cluster;
    private final SplittableRandom random;
    private final AnswersChecked answers;
    private final Trace trace;
    private final String who;
    private double lossChance;
    private int calls;

    Caller(
            Cluster cluster,
            SplittableRandom random,
            AnswersChecked answers,
            Trace trace,
            String who,
            double lossChance) {
        this.cluster = cluster;
        this.random = random;
        this.answers = answers;
        this.trace = trace;
        this.who = who;
        this.lossChance = lossChance;
    }

    /** Stops losing requests and answers. */
    void calm() {
        lossChance = 0;
    }

    /** The number of attempts so far. */
    int calls() {
        return calls;
    }

    /**
     * Sends a call.
     *
     * @param attempts maximum number of attempts; more than one only for calls that are safe to retry
     * @param timeoutMs how long each attempt waits, in milliseconds, in addition to {@code waitMs}
     * @param waitMs how long the cell may delay its answer, in milliseconds
     */
    void call(ClientCall call, int attempts, long timeoutMs, long waitMs, Consumer<Told> told) {
        new Open(call, attempts, timeoutMs, waitMs, told).attempt();
    }

    /** Sends a read that any replica may answer from its own state. Nobody checks the answer, which may be old. */
    void readStale(ClientCall call, long maxStaleMs) {
        calls++;
        cluster.host(1 + random.nextInt(cluster.hosts().size())).call(call, 400, maxStaleMs, answer -> {});
    }

    private Scheduler scheduler() {
        return cluster.scheduler();
    }

    private long wayNanos() {
        return 100_000 + random.nextLong(2 * MS);
    }

    private boolean isLost() {
        return random.nextDouble() < lossChance;
    }

    private final class Open {
        private final ClientCall call;
        private final int maxAttempts;
        private final long timeoutMs;
        private final long waitMs;
        private final Consumer<Told> told;
        private final long firstSentNanos = scheduler().now();
        private int attempt;
        private long sentNanos;
        private boolean mayHaveHappened;
        private boolean over;

        Open(ClientCall call, int maxAttempts, long timeoutMs, long waitMs, Consumer<Told> told) {
            this.call = call;
            this.maxAttempts = maxAttempts;
            this.timeoutMs = timeoutMs;
            this.waitMs = waitMs;
            this.told = told;
        }

        void attempt() {
            int mine = ++attempt;
            calls++;
            sentNanos = scheduler().now();
            List<Host> members = cluster.members();
            Host host = members.get(random.nextInt(members.size()));
            if (trace.isOn()) {
                trace.line(sentNanos, who, "asks r" + host.id() + " (" + mine + ") " + call);
            }
            if (!isLost()) {
                scheduler().after(wayNanos(), () -> arrive(host, mine));
            }
            // The client times out in any case, since it cannot know whether the request was lost.
            scheduler().after((timeoutMs + waitMs) * MS + PATIENCE_NANOS, () -> {
                if (mine == attempt && !over) {
                    mayHaveHappened = true;
                    again(mine);
                }
            });
        }

        private void arrive(Host host, int mine) {
            boolean taken = host.call(
                    call,
                    timeoutMs,
                    Input.Called.LINEARIZABLE,
                    answer -> scheduler().after(wayNanos(), () -> {
                        if (!isLost()) {
                            answered(answer, mine);
                        }
                    }));
            if (!taken) {
                scheduler().after(wayNanos(), () -> again(mine));
            }
        }

        private void answered(Answer answer, int mine) {
            if (over || mine != attempt) {
                return;
            }
            if (trace.isOn()) {
                trace.line(scheduler().now(), who, "is told " + answer);
            }
            answers.answered(call, answer, firstSentNanos, scheduler().now(), attempt > 1);
            ProblemCode problem = Told.problem(answer);
            if (problem == null
                    || problem.kept()
                    || problem == ProblemCode.IDEMPOTENCY_MISMATCH
                    || problem == ProblemCode.VERSION_GONE) {
                finish(answer);
                return;
            }
            mayHaveHappened |= !problem.isBeforeLog();
            again(mine);
        }

        private void again(int mine) {
            if (over || mine != attempt) {
                return;
            }
            if (attempt >= maxAttempts) {
                finish(null);
                return;
            }
            int next = attempt;
            scheduler().after(random.nextLong(50 * MS), () -> {
                if (!over && next == attempt) {
                    attempt();
                }
            });
        }

        private void finish(@Nullable Answer answer) {
            over = true;
            told.accept(new Told(answer, firstSentNanos, sentNanos, scheduler().now(), attempt, mayHaveHappened));
        }
    }
}
