package io.lockservice.client.time;

import io.lockservice.client.Loop;
import io.lockservice.client.transport.channel.ChannelLoop;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Runs tasks on the event loop of the thread that creates it, so that a verticle and its client share a thread. It has its own
 * context: on that of a worker verticle, worker threads would run the tasks, several at once.
 */
public final class VertxLoop implements Loop, ChannelLoop {
    private final ContextInternal context;
    private final LongSupplier nanoTime;
    private final Suspensions suspensions;

    /** Creates a loop that reads these clocks. */
    public VertxLoop(Vertx vertx, LongSupplier nanoTime, LongSupplier wallMs) {
        VertxInternal internal = (VertxInternal) vertx;
        this.context = internal.contextBuilder()
                .withThreadingModel(ThreadingModel.EVENT_LOOP)
                .withEventLoop(internal.getOrCreateContext().nettyEventLoop())
                .build();
        this.nanoTime = nanoTime;
        this.suspensions = new Suspensions(nanoTime, wallMs, new KernelUptime());
    }

    @Override
    public long nanoTime() {
        return nanoTime.getAsLong();
    }

    @Override
    public long sleptNanos() {
        return suspensions.getAsLong();
    }

    @Override
    public void execute(Runnable task) {
        context.emit(ignored -> task.run());
    }

    @Override
    public Timer after(long delayMs, Runnable task) {
        // Every call sets and cancels timers. Those of Vert.x also go through a table that all threads share.
        Future<?> timer =
                context.nettyEventLoop().schedule(() -> execute(task), Math.max(1, delayMs), TimeUnit.MILLISECONDS);
        return () -> timer.cancel(false);
    }

    @Override
    public Runnable later(long delayMs, Runnable task) {
        return after(delayMs, task)::cancel;
    }
}
