package io.lockservice.client.moments;

import io.lockservice.client.Loop;
import io.lockservice.client.fake.VirtualTime;
import io.vertx.core.Promise;
import java.util.List;

/** What all parts of a run share. */
final class World {
    /** The names of the programs, which are their principals and the client names of their sessions. */
    static final List<String> PROGRAMS = List.of("p1", "p2", "p3");

    final VirtualTime time = new VirtualTime();
    final Story story = new Story(time);
    final Dice dice;
    final Weather weather;
    final Cell cell;
    final Beliefs beliefs;
    final Futures futures = new Futures(story);

    /** Completes when the bad moments are over. No round begins after that. */
    final Promise<Void> calm = Promise.promise();

    /** Completes when the programs are to give back what they keep until it is closed. */
    final Promise<Void> end = Promise.promise();

    private final VirtualTime.Machine outside = time.machine();
    private long lastArrivalMs;

    World(long seed) {
        dice = new Dice(seed);
        weather = new Weather(dice, story);
        cell = new Cell(this);
        beliefs = new Beliefs(cell, story);
    }

    /** A timer that no pause of a process delays. */
    Loop.Timer after(long delayMs, Runnable action) {
        return outside.after(delayMs, action);
    }

    /** Notes that a request reaches the cell after {@code delayMs}. */
    void expectRequestIn(long delayMs) {
        lastArrivalMs = Math.max(lastArrivalMs, time.elapsedMs() + delayMs);
    }

    /** How long it takes until the last request has arrived that is on its way. */
    long untilLastArrivalMs() {
        return lastArrivalMs - time.elapsedMs();
    }

    boolean isCalm() {
        return calm.future().isComplete();
    }
}
