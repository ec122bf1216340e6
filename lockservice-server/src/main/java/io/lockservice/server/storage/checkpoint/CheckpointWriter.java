package io.lockservice.server.storage.checkpoint;

import io.lockservice.checkpoint.Checkpoint;
import io.lockservice.checkpoint.KeptCheckpoints;
import io.lockservice.checkpoint.RestoredCheckpoint;
import io.lockservice.log.CheckpointName;
import io.lockservice.log.Chunk;
import io.lockservice.server.driver.CheckpointStorage;
import io.lockservice.server.storage.files.WriteThrottle;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes checkpoints on its own thread and deletes those that are no longer needed.
 *
 * <p>Threading: any thread. Requests never block, and their results are passed to the executor given to the
 * constructor. {@link #close} waits for the file that is being written, or gives it up if much is left to do.
 */
public final class CheckpointWriter implements CheckpointStorage, AutoCloseable {
    /** A checkpoint with more work left is given up at a stop, which must take seconds at any size. The log has its content. */
    static final long FINISHED_AT_STOP_BYTES = 32 << 20;

    private static final Logger LOG = System.getLogger(CheckpointWriter.class.getName());

    private final CheckpointStore store;
    private final String name;
    private final Executor callbacks;
    private final ThreadPoolExecutor thread;
    private final ScheduledThreadPoolExecutor reads;
    private final ChunkReader chunks;
    private final long keptOpenNanos;

    /**
     * The next check for files that no peer reads any more, or null if no file is open. Only the reading thread uses
     * it.
     */
    private @Nullable Future<?> closing;

    /** The checkpoint that the replica started from, or null if it started from the beginning of the log. */
    private final @Nullable Stored started;

    private volatile long keptThroughSlot;
    private volatile @Nullable Stored newest;
    private volatile WriteThrottle pace = new WriteThrottle();
    private final AtomicReference<@Nullable UnderWay> underWay = new AtomicReference<>();

    /** Only the writing thread changes it. */
    private volatile CheckpointCounters done = new CheckpointCounters(0, 0, 0, -1, 0, 0);

    /**
     * Creates a writer for {@code store}, which nothing else may use from now on.
     *
     * @param name the prefix of the thread names, also used in the log
     * @param recovered the result of {@link CheckpointStore#recover} or {@link CheckpointStore#recoverBefore}
     * @param callbacks runs all callbacks in order: the driver's event loop
     */
    public CheckpointWriter(
            CheckpointStore store, String name, CheckpointStore.Recovered recovered, Executor callbacks) {
        this(store, name, recovered, callbacks, ChunkReader.KEPT_OPEN_NANOS);
    }

    /** With another value for how long a file stays open after a peer last read it. */
    CheckpointWriter(
            CheckpointStore store,
            String name,
            CheckpointStore.Recovered recovered,
            Executor callbacks,
            long keptOpenNanos) {
        this.keptOpenNanos = keptOpenNanos;
        this.store = store;
        this.name = name;
        this.callbacks = callbacks;
        started = recovered.newest() == null
                ? null
                : stored(recovered.kept().getLast(), recovered.revision(), recovered.epoch());
        newest = started;
        thread = thread(name);
        reads = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().daemon().name(name + "-read").factory());
        reads.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        chunks = new ChunkReader(store::fileOf, keptOpenNanos);
    }

    private record UnderWay(long revision, CheckpointWork work) {}

    private static ThreadPoolExecutor thread(String name) {
        ThreadPoolExecutor one = new ThreadPoolExecutor(
                1,
                1,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name(name).factory());
        one.allowCoreThreadTimeOut(true);
        return one;
    }

    private Stored stored(CheckpointName checkpoint, long revision, long epoch) {
        return new Stored(checkpoint, store.fileOf(checkpoint), revision, epoch);
    }

    @Override
    public @Nullable Stored newest() {
        return newest;
    }

    @Override
    public @Nullable Writing writing() {
        UnderWay one = underWay.get();
        return one == null ? null : one.work().progress(one.revision());
    }

    /** The current counters. Any thread may call this. */
    public CheckpointCounters counters() {
        CheckpointCounters so = done;
        Stored last = newest;
        return new CheckpointCounters(
                so.taken(),
                so.refused(),
                so.fetched(),
                so.lastNanos(),
                last == null ? 0 : last.slot(),
                last == null ? 0 : last.name().lengthBytes());
    }

    private void count(long taken, long refused, long fetched, long lastNanos) {
        CheckpointCounters so = done;
        done = new CheckpointCounters(
                so.taken() + taken, so.refused() + refused, so.fetched() + fetched, lastNanos, 0, 0);
    }

    @Override
    public void take(
            Checkpoint checkpoint, KeptCheckpoints kept, Consumer<Stored> taken, BiConsumer<Long, String> refused) {
        WriteThrottle atEase = new WriteThrottle();
        pace = atEase;
        UnderWay one = new UnderWay(checkpoint.state().revision(), new CheckpointWork(atEase));
        underWay.set(one);
        thread.execute(() -> {
            long start = System.nanoTime();
            try {
                Stored stored = stored(
                        store.take(checkpoint, one.work()),
                        checkpoint.state().revision(),
                        checkpoint.state().epoch());
                Stored before = newest;
                newest = before == null || before.slot() < stored.slot() ? stored : before;
                long nanos = System.nanoTime() - start;
                underWay.compareAndSet(one, null);
                count(1, 0, 0, nanos);
                callbacks.execute(() -> taken.accept(stored));
                LOG.log(
                        Level.DEBUG,
                        "{0}: {1} bytes at slot {2} in {3} ms",
                        name,
                        stored.name().lengthBytes(),
                        stored.name().slot(),
                        nanos / 1_000_000);
            } catch (IOException | RuntimeException | Error failed) {
                underWay.compareAndSet(one, null);
                if (failed instanceof CancellationException || failed.getCause() instanceof CancellationException) {
                    LOG.log(Level.INFO, "{0}: gave up a large checkpoint, because the replica stops", name);
                    return;
                }
                count(0, 1, 0, done.lastNanos());
                LOG.log(
                        Level.WARNING,
                        "{0}: could not write a checkpoint at slot {1}. The older ones are kept, and it will try again: {2}",
                        name,
                        checkpoint.slot(),
                        failed.getMessage());
                callbacks.execute(() -> refused.accept(checkpoint.slot(), String.valueOf(failed.getMessage())));
                return;
            }
            deleteOlder(kept);
        });
    }

    @Override
    public void hurry(int percent) {
        pace.hurry(percent);
    }

    /**
     * Keeps all checkpoints up to {@code slot}, because the state differed from that of the majority up to there. Peers
     * get no checkpoint of a later slot meanwhile. 0 ends this. Any thread may call it.
     */
    public void keepThrough(long slot) {
        keptThroughSlot = slot;
    }

    /**
     * Sets aside all checkpoints except the one that the replica started from. Runs {@code then} once that is durable,
     * on a thread that may block.
     */
    public void setAsideOthers(Runnable then) {
        thread.execute(() -> {
            try {
                store.setAsideOthers(started == null ? 0 : started.slot());
                newest = started;
                then.run();
            } catch (IOException | RuntimeException failed) {
                LOG.log(Level.WARNING, "{0}: could not delete the files of a state that differed: {1}", name, failed);
            }
        });
    }

    /** Failing to delete an old checkpoint does not affect the new one. */
    private void deleteOlder(KeptCheckpoints kept) {
        try {
            if (kept.replacedSlot() > keptThroughSlot) {
                store.delete(kept.replacedSlot());
            }
            store.keepNewest(kept.count(), keptThroughSlot);
        } catch (IOException | RuntimeException failed) {
            LOG.log(Level.WARNING, "{0}: an old checkpoint could not be deleted: {1}", name, failed);
        }
    }

    @Override
    public void read(CheckpointName wanted, long offset, int maxBytes, Consumer<Chunk> answer) {
        reads.execute(() -> {
            Chunk chunk;
            long differedThrough = keptThroughSlot;
            try {
                chunk = differedThrough > 0 && wanted.slot() > differedThrough
                        ? new Chunk(wanted, offset, new byte[0])
                        : chunks.read(wanted, offset, maxBytes, System.nanoTime());
            } catch (IOException | RuntimeException failed) {
                LOG.log(Level.WARNING, "{0}: could not send {1} to a lagging peer: {2}", name, wanted, failed);
                chunk = new Chunk(wanted, offset, new byte[0]);
            }
            Chunk found = chunk;
            callbacks.execute(() -> answer.accept(found));
            closeLater();
        });
    }

    /** Runs on the reading thread. */
    private void closeLater() {
        if (closing == null && chunks.isReading()) {
            closing = reads.schedule(this::closeUnread, keptOpenNanos, TimeUnit.NANOSECONDS);
        }
    }

    private void closeUnread() {
        closing = null;
        try {
            chunks.closeUnread(System.nanoTime());
        } catch (IOException harmless) {
            LOG.log(Level.DEBUG, "a file that was read could not be closed", harmless);
        }
        closeLater();
    }

    @Override
    public void resume(CheckpointName wanted, Incoming told) {
        incoming(wanted, told, () -> {
            long endOffset = store.incoming().resume(wanted);
            callbacks.execute(() -> told.stored(wanted, endOffset));
        });
    }

    @Override
    public void store(Chunk chunk, Incoming told) {
        incoming(chunk.name(), told, () -> {
            long endOffset = store.incoming().store(chunk);
            callbacks.execute(() -> told.stored(chunk.name(), endOffset));
        });
    }

    @Override
    public void install(CheckpointName wanted, Incoming told) {
        incoming(wanted, told, () -> {
            RestoredCheckpoint restored = store.install(wanted);
            Stored stored =
                    stored(wanted, restored.state().revision(), restored.state().epoch());
            Stored before = newest;
            newest = before == null || before.slot() < stored.slot() ? stored : before;
            count(0, 0, 1, done.lastNanos());
            callbacks.execute(() -> told.installed(wanted, restored));
            deleteOlder(KeptCheckpoints.TWO);
        });
    }

    private interface Work {
        void run() throws IOException;
    }

    private void incoming(CheckpointName wanted, Incoming told, Work work) {
        // A checkpoint that is being written uses the same thread, so it should finish quickly.
        pace.hurry();
        thread.execute(() -> {
            try {
                work.run();
            } catch (IOException | RuntimeException | Error failed) {
                callbacks.execute(() -> told.failed(wanted, String.valueOf(failed.getMessage())));
            }
        });
    }

    @Override
    public void close() {
        UnderWay one = underWay.get();
        if (one != null) {
            one.work().endWithin(FINISHED_AT_STOP_BYTES);
        }
        pace.hurry();
        reads.execute(() -> {
            try {
                chunks.close();
            } catch (IOException harmless) {
                LOG.log(Level.DEBUG, "a file that was read could not be closed", harmless);
            }
        });
        reads.shutdown();
        thread.shutdown();
        boolean interrupted = false;
        while (!thread.isTerminated() || !reads.isTerminated()) {
            try {
                thread.awaitTermination(1, TimeUnit.MINUTES);
                reads.awaitTermination(1, TimeUnit.MINUTES);
            } catch (InterruptedException again) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
