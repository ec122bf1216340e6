package io.lockservice.comparison.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Clients that generate load, each in a thread of its own, until this object is closed. */
public final class Crew implements AutoCloseable {
    private static final long PATIENCE_SECONDS = 30;
    private static final long PAUSE_AFTER_FAILURE_MS = 10;

    /** A thousand threads need little more than this. */
    private static final long STACK_BYTES = 256 * 1024;

    private final Operation operation;
    private final Pace pace;
    private final int inFlight;
    private final Recorder recorder;
    private final List<Thread> threads = new ArrayList<>();
    private volatile @Nullable Long closedNanos;

    private Crew(Operation operation, Pace pace, int inFlight, Recorder recorder) {
        this.operation = operation;
        this.pace = pace;
        this.inFlight = inFlight;
        this.recorder = recorder;
    }

    /** Lets clients work. Each has at most {@code inFlight} operations at a time. */
    public static Crew start(
            List<Participant> participants, Operation operation, Pace pace, int inFlight, Recorder recorder) {
        return start(participants, operation, pace, inFlight, recorder, Long.MAX_VALUE);
    }

    private static Crew start(
            List<Participant> participants,
            Operation operation,
            Pace pace,
            int inFlight,
            Recorder recorder,
            long turns) {
        Crew crew = new Crew(operation, pace, inFlight, recorder);
        for (int i = 0; i < participants.size(); i++) {
            int client = i;
            crew.threads.add(new Thread(
                    null, () -> crew.work(client, participants.get(client), turns), "client " + client, STACK_BYTES));
        }
        crew.threads.forEach(each -> {
            each.setDaemon(true);
            each.start();
        });
        return crew;
    }

    /** Lets each client do an operation {@code turns} times, and waits for that. Fails if none succeeds for a long time. */
    public static Tally repeat(List<Participant> participants, Operation operation, long turns)
            throws InterruptedException {
        return repeat(participants, operation, 1, turns);
    }

    /** The same with several operations of each client at a time. */
    public static Tally repeat(List<Participant> participants, Operation operation, int inFlight, long turns)
            throws InterruptedException {
        Tally tally = new Tally(participants.size());
        tally.open();
        try (Crew crew = start(participants, operation, Pace.FULL, inFlight, tally, turns)) {
            for (Thread each : crew.threads) {
                while (each.isAlive()) {
                    long before = tally.operations();
                    TimeUnit.SECONDS.timedJoin(each, PATIENCE_SECONDS);
                    if (each.isAlive() && tally.operations() == before) {
                        throw new IllegalStateException(
                                "no operation has succeeded for " + PATIENCE_SECONDS + " s", tally.lastFailure());
                    }
                }
            }
        }
        return tally;
    }

    private void work(int client, Participant participant, long turns) {
        Semaphore free = new Semaphore(inFlight);
        try {
            for (long turn = 0; turn < turns; turn++) {
                OptionalLong dueNanos = pace.dueNanos(client, turn);
                if (isAfterClosing(dueNanos)) {
                    break;
                }
                // The last answer usually arrives during the sleep, so in this order the thread wakes only once.
                if (dueNanos.isPresent()) {
                    Thread.sleep(Duration.ofNanos(dueNanos.getAsLong() - System.nanoTime()));
                }
                free.acquire();
                begin(client, participant, dueNanos.orElseGet(System::nanoTime), free);
            }
            free.acquire(inFlight);
        } catch (InterruptedException e) {
            // An operation without an answer was abandoned.
            Thread.currentThread().interrupt();
        }
    }

    /** A client that is late still begins all operations that were due. These operations have the longest latencies. */
    private boolean isAfterClosing(OptionalLong dueNanos) {
        Long closed = closedNanos;
        return closed != null && (dueNanos.isEmpty() || dueNanos.getAsLong() - closed > 0);
    }

    private void begin(int client, Participant participant, long beginNanos, Semaphore free)
            throws InterruptedException {
        try {
            var _ = operation.begin(participant).whenComplete((_, failure) -> {
                recorder.ended(client, beginNanos, System.nanoTime(), failure);
                free.release();
            });
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception failure) {
            recorder.ended(client, beginNanos, System.nanoTime(), failure);
            free.release();
            TimeUnit.MILLISECONDS.sleep(PAUSE_AFTER_FAILURE_MS);
        }
    }

    /** Lets the clients work for a while. */
    public void work(double seconds) throws InterruptedException {
        TimeUnit.MICROSECONDS.sleep((long) (seconds * TimeUnit.SECONDS.toMicros(1)));
    }

    /** Lets the clients end what they have begun or should have begun. Does not wait for clients that get no answer. */
    @Override
    public void close() {
        closedNanos = System.nanoTime();
        long lastNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        try {
            for (Thread each : threads) {
                TimeUnit.NANOSECONDS.timedJoin(each, Math.max(1, lastNanos - System.nanoTime()));
                each.interrupt();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
