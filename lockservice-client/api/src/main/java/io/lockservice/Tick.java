package io.lockservice;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Says which tick of a scheduled job a call of {@link LockService#once} stands for, and how long and how often to try it. A <em>tick</em>
 * is one scheduled execution of the job, which all hosts start at about the same time. This class is immutable.
 */
public final class Tick {
    private static final long MAX_NUMBER = (1L << 53) - 1;
    private static final int MAX_ATTEMPTS = 1_000;
    private static final Duration MAX_DURATION = Duration.ofDays(36_500);

    private final @Nullable Long number;
    private final @Nullable Duration period;
    private final int attempts;
    private final @Nullable Duration overdue;
    private final @Nullable Duration limit;

    private Tick(
            @Nullable Long number,
            @Nullable Duration period,
            int attempts,
            @Nullable Duration overdue,
            @Nullable Duration limit) {
        this.number = number;
        this.period = period;
        this.attempts = attempts;
        this.overdue = overdue;
        this.limit = limit;
    }

    /**
     * Lets the cell derive the tick from the time of each call. The number of such a tick is the beginning of its period, in seconds since
     * 1970. One instance can serve all calls.
     *
     * @param period the shortest interval between two starts by your scheduler, at least one second
     */
    public static Tick every(Duration period) {
        return new Tick(null, checked("the period", period), 0, null, null);
    }

    /** Names the tick by a number from 0 to 2<sup>53</sup>-1, such as 20270131. A later tick must have a larger number. */
    public static Tick of(long number) {
        return new Tick(checked(number), null, 0, null, null);
    }

    /** Same as {@link #of(long)}, for a schedule whose next tick is due after {@code untilNext}. That time counts as the period. */
    public static Tick of(long number, Duration untilNext) {
        return new Tick(checked(number), checked("the time until the next tick", untilNext), 0, null, null);
    }

    /** Returns a copy that allows from 1 to 1,000 runs of the tick, on all hosts together. The default is 3. */
    public Tick maxAttempts(int count) {
        if (count < 1 || count > MAX_ATTEMPTS) {
            throw new IllegalArgumentException("maxAttempts must be 1 to 1,000, not " + count);
        }
        return new Tick(number, period, count, overdue, limit);
    }

    /**
     * Returns a copy with which the cell reports the job as overdue if no run succeeds for this long. The default is one and a half
     * periods. Without a period, the job is never overdue by default.
     */
    public Tick overdueAfter(Duration time) {
        return new Tick(number, period, attempts, checked("overdueAfter", time), limit);
    }

    /**
     * Returns a copy that limits how long the call waits for other hosts and for the cell. The default is one period, or no limit without a
     * period. The limit never ends a run that has begun.
     */
    public Tick waitAtMost(Duration time) {
        return new Tick(number, period, attempts, overdue, Objects.requireNonNull(time));
    }

    /** Returns the number of the tick, unless the cell derives it. */
    public OptionalLong number() {
        return number == null ? OptionalLong.empty() : OptionalLong.of(number);
    }

    /** Returns the period, if it is known. */
    public Optional<Duration> period() {
        return Optional.ofNullable(period);
    }

    /** Returns the value of {@link #maxAttempts(int)}, if it was set. */
    public OptionalInt attemptLimit() {
        return attempts == 0 ? OptionalInt.empty() : OptionalInt.of(attempts);
    }

    /** Returns the value of {@link #overdueAfter(Duration)}, if it was set. */
    public Optional<Duration> overdueLimit() {
        return Optional.ofNullable(overdue);
    }

    /** Returns how long a call waits, unless it waits indefinitely. */
    public Optional<Duration> waitLimit() {
        return Optional.ofNullable(limit).or(this::period);
    }

    private static long checked(long number) {
        if (number < 0 || number > MAX_NUMBER) {
            throw new IllegalArgumentException("a tick must be 0 to " + MAX_NUMBER + ", not " + number);
        }
        return number;
    }

    private static Duration checked(String what, Duration time) {
        if (time.compareTo(Duration.ofSeconds(1)) < 0 || time.compareTo(MAX_DURATION) > 0) {
            throw new IllegalArgumentException(what + " must be between one second and 100 years, not " + time);
        }
        return time;
    }

    @Override
    public String toString() {
        return number == null ? "every " + period : "tick " + number;
    }
}
