package io.lockservice.server.driver;

import io.lockservice.check.Check;
import io.lockservice.server.sockets.ClientSockets;
import io.lockservice.share.FairQueue;
import io.lockservice.share.Tenant;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Spreads work that arrives together over the iterations of the event loop, fairly among the tenants. The replica runs on the same loop. If
 * one iteration did all the work, everybody would wait for it, and a leader would miss its heartbeats and be replaced.
 *
 * <p>Threading: one event loop.
 */
public final class LoopThrottler {
    /**
     * Work that is quick goes on for this long in an iteration, and up to the longer time if other things make the iterations long. Code that is
     * not compiled yet is twenty times slower, so a size alone would be too small or too large.
     */
    private static final long USUAL_NANOS = 10_000_000;

    private static final long LONGEST_NANOS = 40_000_000;

    private record Waiting(LongConsumer work, long size, long sinceNanos) {}

    private final FairQueue<Waiting> waiting = new FairQueue<>();
    private final FairQueue<Waiting> yielding = new FairQueue<>();
    private final long atOnce;
    private final long atMost;
    private final Executor nextIteration;
    private final LongSupplier nanoClock;
    private long done;
    private boolean isPlanned;
    private long plannedNanos;

    /**
     * Starts without any work.
     *
     * @param atOnce the size of the work that each iteration does
     * @param atMost the size up to which an iteration goes on while it has time
     * @param nextIteration runs a task in a later iteration of the event loop
     */
    public LoopThrottler(long atOnce, long atMost, Executor nextIteration, LongSupplier nanoClock) {
        this.atOnce = atOnce;
        this.atMost = atMost;
        this.nextIteration = nextIteration;
        this.nanoClock = nanoClock;
    }

    /** Runs a task after the sockets were read again. A task that is not scheduled would run before that, with all that it adds. */
    public static void afterSockets(Runnable task) {
        ContextInternal loop = ((ContextInternal) Check.present(Vertx.currentContext(), "an event loop")).unwrap();
        var _ = loop.nettyEventLoop().schedule(() -> loop.dispatch(task), 0, TimeUnit.NANOSECONDS);
    }

    /** Runs a task on {@code loop} after the delay, which may be 0, once the sockets of all clients have tried their writes. */
    public static void afterWrites(Context loop, long delayMs, Runnable task) {
        Runnable await =
                () -> ClientSockets.awaitTurn(loop.owner()).onComplete(_ -> loop.runOnContext(_ -> task.run()));
        if (delayMs == 0 && loop instanceof ContextInternal own) {
            var _ = own.nettyEventLoop().schedule(await, 0, TimeUnit.NANOSECONDS);
        } else {
            loop.owner().setTimer(Math.max(1, delayMs), _ -> await.run());
        }
    }

    /**
     * Does work of a positive {@code size} now, or when the fair queue reaches it.
     *
     * @param work gets the time for which it has waited, in nanoseconds
     * @return null if the work is done; else an action that drops it while it waits
     */
    public @Nullable Runnable add(Tenant tenant, long size, LongConsumer work) {
        return add(waiting, tenant, size, work);
    }

    /** Same as {@link #add(Tenant, long, LongConsumer)}, for work that lets all other work pass. Each iteration still does one piece of it. */
    public @Nullable Runnable addYielding(Tenant tenant, long size, LongConsumer work) {
        return add(yielding, tenant, size, work);
    }

    private @Nullable Runnable add(FairQueue<Waiting> queue, Tenant tenant, long size, LongConsumer work) {
        if (!isPlanned && done < atOnce) {
            done += size;
            work.accept(0);
            return null;
        }
        FairQueue<Waiting>.Turn turn = queue.add(tenant, size, new Waiting(work, size, nanoClock.getAsLong()));
        plan();
        return turn::leave;
    }

    private void plan() {
        if (!isPlanned && !(waiting.isEmpty() && yielding.isEmpty())) {
            isPlanned = true;
            plannedNanos = nanoClock.getAsLong();
            nextIteration.execute(this::runBatch);
        }
    }

    private void runBatch() {
        long now = nanoClock.getAsLong();
        long untilNanos = now + Math.clamp((now - plannedNanos) / 4, USUAL_NANOS, LONGEST_NANOS);
        done = 0;
        try {
            while (done < atOnce || (done < atMost && nanoClock.getAsLong() - untilNanos < 0)) {
                if (!doNext(waiting, now) && !doNext(yielding, now)) {
                    return;
                }
            }
            doNext(yielding, now);
        } finally {
            isPlanned = false;
            plan();
        }
    }

    /** Returns false if the queue is empty. */
    private boolean doNext(FairQueue<Waiting> queue, long nowNanos) {
        Waiting next = queue.next();
        if (next != null) {
            done += next.size();
            next.work().accept(nowNanos - next.sinceNanos());
        }
        return next != null;
    }
}
