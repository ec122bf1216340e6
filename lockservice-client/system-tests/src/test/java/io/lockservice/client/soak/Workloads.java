package io.lockservice.client.soak;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.CellException;
import io.lockservice.derived.ReplicaProbe;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Repeats the rounds of each workload in a thread. A round may find the cell unavailable, but any other failure ends the run. */
final class Workloads implements AutoCloseable {
    /** The codes that a busy machine or a change of leader can cause. */
    static final Set<String> UNAVAILABLE = Set.of(
            "unavailable", "outcome-unknown", "no-leader", "overloaded", "replica-unavailable", "change-in-progress");

    private static final Duration LONGEST_STALL = Duration.ofMinutes(10);

    private final List<Workload> all = new ArrayList<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final AtomicReference<@Nullable AssertionError> failure = new AtomicReference<>();

    interface Round {
        void run(long number) throws Exception;
    }

    /** Starts a round at each multiple of {@code pace}. So workloads with the same pace contend, and a late one does not catch up. */
    void start(String name, Duration pace, Round round) {
        Workload workload = new Workload(name, pace, round);
        all.add(workload);
        workload.setDaemon(true);
        workload.start();
    }

    /** Lets the workloads run until this time, and fails if one has failed or is stuck. */
    void runUntil(long nanos) throws InterruptedException {
        AssertionError first = ended.await(nanos - System.nanoTime(), TimeUnit.NANOSECONDS) ? failure.get() : null;
        if (first != null) {
            throw first;
        }
        for (Workload each : all) {
            assertTrue(
                    System.nanoTime() - each.doneNanos
                            < LONGEST_STALL.plus(each.pace).toNanos(),
                    "no progress: " + each);
        }
    }

    /** Waits for the last rounds, and fails unless most rounds of each workload were served. */
    void finish() throws InterruptedException {
        ended.countDown();
        for (Workload each : all) {
            each.join(LONGEST_STALL.toMillis());
        }
        runUntil(System.nanoTime());
        all.forEach(each ->
                assertTrue(!each.isAlive() && each.done.get() > each.unserved.get(), "too little progress: " + each));
    }

    @Override
    public void close() {
        ended.countDown();
        all.forEach(Thread::interrupt);
    }

    @Override
    public String toString() {
        return all.toString();
    }

    private final class Workload extends Thread {
        private final Duration pace;
        private final Round round;
        private final AtomicLong done = new AtomicLong();
        private final AtomicLong unserved = new AtomicLong();
        private volatile long doneNanos = System.nanoTime();

        Workload(String name, Duration pace, Round round) {
            super(name);
            this.pace = pace;
            this.round = round;
        }

        @Override
        public void run() {
            try {
                do {
                    runRound();
                } while (!ended.await(Math.floorMod(-System.nanoTime(), pace.toNanos()), TimeUnit.NANOSECONDS));
            } catch (Throwable wrong) {
                failure.compareAndSet(null, new AssertionError(getName() + " has failed: " + wrong, wrong));
                ended.countDown();
            }
        }

        private void runRound() throws Exception {
            try {
                round.run(done.get() + unserved.get() + 1);
                done.incrementAndGet();
                doneNanos = System.nanoTime();
            } catch (CellException | IOException | ReplicaProbe.Unanswered failed) {
                if (failed instanceof CellException refusal && !UNAVAILABLE.contains(refusal.code())) {
                    throw failed;
                }
                unserved.incrementAndGet();
                System.out.println(getName() + " was not served: " + failed);
            }
        }

        @Override
        public String toString() {
            return getName() + " " + done + "/" + (done.get() + unserved.get());
        }
    }
}
