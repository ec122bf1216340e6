package io.lockservice.server.sockets;

import io.lockservice.check.Check;
import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.ReferenceCountUtil;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One direction of the boundary between a socket loop and the replica's loop. Tasks cross in order and in batches, so that many requests
 * or replies cost one wake-up.
 */
final class Crossing {
    private static final Logger LOG = System.getLogger(Crossing.class.getName());

    /** After this time the loop reads its sockets and runs its timers. A burst of requests would otherwise delay the heartbeats. */
    static final long TURN_NANOS = 10_000_000;

    private final EventLoop from;
    private final SingleThreadEventLoop to;
    private final Queue<List<Runnable>> batches = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isPlanned = new AtomicBoolean();

    /** Only {@link #from} uses this. */
    private List<Runnable> gathered = new ArrayList<>();

    /** The remaining tasks of the current batch. Only {@link #to} uses this while it runs. */
    private Iterator<Runnable> begun = Collections.emptyIterator();

    Crossing(EventLoop from, EventLoop to) {
        this.from = from;
        this.to = (SingleThreadEventLoop) to;
        to.terminationFuture().addListener(_ -> {
            begun.forEachRemaining(Crossing::drop);
            dropBatches();
        });
    }

    /** Lets the other loop run {@code task}. Fails on any thread but that of the sending loop. */
    void add(Runnable task) {
        Check.that(from.inEventLoop(), "each end of a connection stays on its own event loop");
        gathered.add(task);
        if (gathered.size() == 1) {
            from.execute(this::send);
        }
    }

    /** The same for a task that takes over {@code buffer}. The buffer is released if the other loop terminates first. */
    void add(Object buffer, Runnable task) {
        add(new WithBuffer(buffer, task));
    }

    private record WithBuffer(Object buffer, Runnable task) implements Runnable {
        @Override
        public void run() {
            task.run();
        }
    }

    /** Sends the gathered tasks now. Otherwise they cross when the sending loop has finished its current work. */
    void send() {
        if (gathered.isEmpty()) {
            return;
        }
        batches.add(gathered);
        gathered = new ArrayList<>();
        if (to.isTerminated()) {
            dropBatches();
        } else {
            plan();
        }
    }

    private void plan() {
        try {
            if (!batches.isEmpty() && isPlanned.compareAndSet(false, true)) {
                to.execute(this::runBatches);
            }
        } catch (RejectedExecutionException stopped) {
            dropBatches();
        }
    }

    /** Drops the tasks for a loop that has terminated and closed its connections. */
    private void dropBatches() {
        for (List<Runnable> batch = batches.poll(); batch != null; batch = batches.poll()) {
            batch.forEach(Crossing::drop);
        }
    }

    private static void drop(Runnable task) {
        if (task instanceof WithBuffer dropped) {
            ReferenceCountUtil.release(dropped.buffer());
        }
    }

    /** Later batches wait for the next iteration. Otherwise busy clients could keep a replica from reading the sockets of its peers. */
    private void runBatches() {
        long startNanos = System.nanoTime();
        int left = batches.size();
        while (begun.hasNext() || left-- > 0) {
            if (!begun.hasNext()) {
                begun = batches.remove().iterator();
            }
            if (System.nanoTime() - startNanos > TURN_NANOS && !to.isShuttingDown()) {
                var _ = to.schedule(this::runBatches, 0, TimeUnit.NANOSECONDS);
                return;
            }
            run(begun.next());
        }
        begun = Collections.emptyIterator();
        if (!to.isShutdown()) {
            to.executeAfterEventLoopIteration(() -> {
                isPlanned.set(false);
                plan();
            });
        }
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error failure) {
            LOG.log(Level.ERROR, "unexpected failure on the connection of a client", failure);
        }
    }
}
