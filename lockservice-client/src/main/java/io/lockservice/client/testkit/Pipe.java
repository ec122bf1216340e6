package io.lockservice.client.testkit;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetSocket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/**
 * One direction of a proxied connection. Delivers the data in order, after the current delay, and not during a partition. No
 * data is lost, since TCP would retransmit it. Used on the event loop only.
 */
final class Pipe {
    private final Vertx vertx;
    private final NetSocket from;
    private final NetSocket to;
    private final Supplier<NetworkConditions> conditions;
    private final Runnable onEnd;
    private final Deque<Buffer> underWay = new ArrayDeque<>();
    private int due;
    private boolean full;
    private boolean ended;

    /** {@code onEnd} runs when {@code from} is closed and all its data is delivered. */
    Pipe(Vertx vertx, NetSocket from, NetSocket to, Supplier<NetworkConditions> conditions, Runnable onEnd) {
        this.vertx = vertx;
        this.from = from;
        this.to = to;
        this.conditions = conditions;
        this.onEnd = onEnd;
    }

    void begin() {
        from.handler(this::arrived);
        from.exceptionHandler(_ -> {});
        from.closeHandler(_ -> {
            ended = true;
            deliver();
        });
        to.drainHandler(_ -> {
            full = false;
            deliver();
        });
        deliver();
    }

    private void arrived(Buffer bytes) {
        underWay.add(bytes);
        if (conditions.get().delayMs() == 0 && underWay.size() == due + 1) {
            arrivedThere();
        } else {
            vertx.setTimer(Math.max(1, conditions.get().delayMs()), _ -> arrivedThere());
        }
    }

    /** The delay of one more chunk is over. It does not matter whose timer fired, since the chunks are delivered in order. */
    private void arrivedThere() {
        due++;
        deliver();
    }

    /** Delivers all data that is due, unless there is a partition. */
    void deliver() {
        if (conditions.get().silent()) {
            from.pause();
            return;
        }
        while (due > 0) {
            due--;
            to.write(underWay.remove());
            full = to.writeQueueFull();
        }
        if (ended && underWay.isEmpty()) {
            to.close();
            onEnd.run();
        } else if (full) {
            from.pause();
        } else {
            from.resume();
        }
    }
}
