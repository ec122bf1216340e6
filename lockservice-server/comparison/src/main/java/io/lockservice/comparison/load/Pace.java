package io.lockservice.comparison.load;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** When the clients of a {@link Crew} begin their operations. */
public interface Pace {
    /** As soon as the one before is over. */
    Pace FULL = (_, _) -> OptionalLong.empty();

    /**
     * When a client is to begin its operation number {@code turn}, counted from 0.
     *
     * @return the time by {@link System#nanoTime}, from which the latency counts even if the client is late; empty if there is no
     *     schedule
     */
    OptionalLong dueNanos(int client, long turn);

    /** All clients together begin {@code perSecond} operations a second, at even intervals, also if answers are late. */
    static Pace steady(double perSecond, int clients) {
        double intervalNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
        long firstNanos = System.nanoTime();
        return (client, turn) -> OptionalLong.of(firstNanos + (long) ((turn * clients + client) * intervalNanos));
    }
}
