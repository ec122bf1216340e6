package io.lockservice.client.engine;

import io.lockservice.client.Loop;
import io.lockservice.client.Operation;
import io.lockservice.client.transport.Lane;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Limits the attempts that add to the load of a slow cell: hedges, and repeats after the cell was too busy. All operations of a client
 * share it. Answers and time refill it. Confined to the loop.
 */
final class Budget {
    /** The balance is the time that it takes to earn it. */
    private static final long ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long ANSWER_NANOS = ATTEMPT_NANOS / 10;
    private static final long FULL_NANOS = 6 * ATTEMPT_NANOS;

    /** Only keep-alives take this part, so that the calls of a holder cannot cost it its lock. */
    private static final long RESERVE_NANOS = 3 * ATTEMPT_NANOS;

    /** How often an attempt that pauses looks at the balance. */
    private static final long LOOK_MS = 250;

    private final Loop loop;
    private final Random random;
    private final long timeoutMs;
    private long balanceNanos = FULL_NANOS;
    private long countedNanos;

    /** {@code timeoutMs} is the default timeout of a call. */
    Budget(Loop loop, Random random, long timeoutMs) {
        this.loop = loop;
        this.random = random;
        this.timeoutMs = timeoutMs;
        this.countedNanos = loop.nanoTime();
    }

    /** An attempt that is due. If the budget cannot pay for it, it goes after a random pause, because its replica may be gone. */
    final class Claim {
        private final long leastNanos;
        private final long pauseEndNanos;

        private Claim(long keptNanos, long pauseMs) {
            this.leastNanos = keptNanos + ATTEMPT_NANOS;
            this.pauseEndNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauseMs);
        }

        /** Returns 0 if the attempt may go now, else the milliseconds after which to ask again. */
        long redeem() {
            long nowNanos = loop.nanoTime();
            add(nowNanos - countedNanos);
            countedNanos = nowNanos;
            if (balanceNanos >= leastNanos) {
                balanceNanos -= ATTEMPT_NANOS;
                return 0;
            }
            return Math.min(LOOK_MS, Loop.ceilMs(pauseEndNanos - nowNanos));
        }
    }

    /** Begins the pause of an attempt whose operation ends in {@code leftMs}. */
    Claim claim(Operation.Timing timing, long leftMs) {
        if (timing.lane() == Lane.KEEP_ALIVE) {
            long leaseMs = timing.withinMs();
            return new Claim(0, pauseMs(leaseMs / 24, leaseMs / 8, leftMs));
        }
        long withinMs = timing.withinMs() > 0 ? Math.min(timing.withinMs(), timeoutMs) : timeoutMs;
        return new Claim(RESERVE_NANOS, pauseMs(withinMs / 4, withinMs / 2, leftMs));
    }

    /** The cell has given a final answer. */
    void answered() {
        add(ANSWER_NANOS);
    }

    /** A hedge has got past a silent replica, so it has added no load. */
    void refund() {
        add(ATTEMPT_NANOS);
    }

    private void add(long nanos) {
        balanceNanos = Math.min(FULL_NANOS, balanceNanos + nanos);
    }

    private long pauseMs(long fromMs, long toMs, long leftMs) {
        return Math.min(leftMs / 2, fromMs + (long) (random.nextDouble() * (toMs - fromMs)));
    }
}
