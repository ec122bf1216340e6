package io.lockservice.server.sockets;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;

/**
 * The order in which new TLS handshakes begin.
 *
 * <p>The oldest goes first. After a failover that is a holder without a connection. Behind it are the hedged requests of connected
 * clients, which leave the line when their own replica answers.
 *
 * <p>Threading: the socket loop.
 */
final class WaitingLine {
    /** One of so many turns goes to the latest, so that a health probe need not wait for a whole crowd. */
    static final int TURNS = 4;

    /** After this wait the oldest client is about to give up, so to serve it would let nobody in. The latest then gets every turn. */
    static final long LONG_WAIT_NANOS = 6_000_000_000L;

    private record Waiting(Runnable step, long sinceNanos) {}

    private final Deque<Waiting> line = new ArrayDeque<>();
    private final LongSupplier nanoClock;
    private int turn;

    WaitingLine(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    void add(Runnable step) {
        line.add(new Waiting(step, nanoClock.getAsLong()));
    }

    void remove(Runnable step) {
        line.removeIf(each -> each.step().equals(step));
    }

    int size() {
        return line.size();
    }

    Runnable take() {
        turn = (turn + 1) % TURNS;
        boolean isLong = nanoClock.getAsLong() - line.getFirst().sinceNanos() > LONG_WAIT_NANOS;
        return (turn == 0 || isLong ? line.removeLast() : line.removeFirst()).step();
    }
}
