package io.lockservice.server.storage.journal;

import io.lockservice.server.storage.files.SegmentFiles;
import io.lockservice.server.storage.files.SegmentFiles.SegmentFile;
import io.lockservice.server.storage.files.WriteThrottle;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Prepares the next segment as a file full of zeroes. Overwriting it later changes neither its length nor its blocks,
 * so the sync of a batch only has to write the batch. If the disk has no space for the file, the {@link Reserve} is
 * used. If there is no reserve either, this waits for disk space.
 *
 * <p>Threading: the owner of the journal calls this, and {@code background} writes the zeroes. Any thread may call
 * {@link #isWaitingForSpace} and {@link #giveUp}.
 */
final class SegmentPreparer {
    /** The name of the file until it becomes a segment. A file with this name that a crash left has no meaning. */
    static final String SPARE = "spare";

    private static final Logger LOG = System.getLogger(SegmentPreparer.class.getName());
    private static final int CHUNK_BYTES = 1 << 18;

    /** Shared, because only a garbage collection frees a direct buffer, and each new one costs page faults. */
    private static final ByteBuffer ZEROES =
            ByteBuffer.allocateDirect(CHUNK_BYTES).asReadOnlyBuffer();

    /** How often to check for disk space while waiting. */
    private static final long POLL_INTERVAL_MS = 200;

    private final SegmentFiles files;
    private final int segmentBytes;
    private final Reserve reserve;
    private final Executor background;
    private final CountDownLatch givenUp = new CountDownLatch(1);
    private @Nullable FutureTask<SegmentFile> preparing;
    private WriteThrottle pace = WriteThrottle.hurried();
    private volatile boolean waiting;

    SegmentPreparer(SegmentFiles files, int segmentBytes, Reserve reserve, Executor background) {
        this.files = files;
        this.segmentBytes = segmentBytes;
        this.reserve = reserve;
        this.background = background;
    }

    /** Overwrites {@code file} with zeroes from offset {@code from} to {@code to}. Does not sync. */
    static void writeZeroes(SegmentFile file, long from, long to) throws IOException {
        ByteBuffer zeroes = ZEROES.duplicate();
        for (long at = from; at < to; at += zeroes.capacity()) {
            file.write(zeroes.clear().limit((int) Math.min(zeroes.capacity(), to - at)), at);
        }
    }

    /**
     * Writes {@code bytes} zeroes in small chunks and syncs each one, so that the sync of a batch never waits for many
     * megabytes.
     */
    static void fill(SegmentFile file, int bytes, WriteThrottle pace, BooleanSupplier isGivenUp) throws IOException {
        for (int at = 0; at < bytes; at += CHUNK_BYTES) {
            if (isGivenUp.getAsBoolean()) {
                throw new InterruptedIOException("the journal is closed");
            }
            writeZeroes(file, at, Math.min(bytes, at + CHUNK_BYTES));
            file.force();
            pace.worked(CHUNK_BYTES);
        }
    }

    /**
     * Starts to prepare a segment, unless one is already prepared or being prepared. The work has pauses, also because all
     * replicas do it at the same moment: they have the same log.
     */
    void start() {
        start(new WriteThrottle());
    }

    private void start(WriteThrottle next) {
        if (preparing == null) {
            FutureTask<SegmentFile> task = new FutureTask<>(() -> prepare(next));
            pace = next;
            preparing = task;
            background.execute(task);
        }
    }

    /** Lets a preparation in progress continue without pauses. */
    void hurry() {
        pace.hurry();
    }

    /**
     * Returns the prepared file, still named {@link #SPARE}, and waits until it is complete. If preparing it failed,
     * retries once, which is safe because the file contained no data. If the disk is full, retries until there is
     * space.
     *
     * @param leastBytes the minimum length. Only matters for the reserve, which may be shorter than a segment
     */
    SegmentFile take(int leastBytes) throws IOException {
        start(WriteThrottle.hurried());
        hurry();
        FutureTask<SegmentFile> task = preparing;
        preparing = null;
        try {
            return task == null ? prepareOrWait(leastBytes) : task.get();
        } catch (ExecutionException failed) {
            return prepareOrWait(leastBytes);
        } catch (InterruptedException interrupted) {
            throw interrupted();
        }
    }

    private SegmentFile prepareOrWait(int leastBytes) throws IOException {
        try {
            for (boolean first = true; ; first = false) {
                try {
                    return prepare(WriteThrottle.hurried());
                } catch (DiskFullException full) {
                    SegmentFile kept = reserve.take(leastBytes);
                    if (kept != null) {
                        LOG.log(Level.WARNING, "the reserve of the journal is used: {0}", full.getMessage());
                        return kept;
                    }
                    if (first) {
                        LOG.log(Level.ERROR, "the journal waits for free disk space: {0}", full.getMessage());
                    }
                }
                waiting = true;
                if (givenUp.await(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS)) {
                    throw new InterruptedIOException("the journal was closed while it waited for free disk space");
                }
            }
        } catch (InterruptedException interrupted) {
            throw interrupted();
        } finally {
            waiting = false;
        }
    }

    private static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("interrupted while the next segment was prepared");
    }

    /** Whether {@link #take} is waiting for disk space. */
    boolean isWaitingForSpace() {
        return waiting;
    }

    /** Makes a current or later {@link #take} fail instead of waiting. */
    void giveUp() {
        givenUp.countDown();
    }

    /**
     * Creates the file for the first segment: {@code bytes} zeroes, named {@link #SPARE}. Writes them at once, because
     * no append can be delayed yet. Does not sync.
     */
    SegmentFile prepareFirst(int bytes) throws IOException {
        SegmentFile file = files.create(SPARE);
        writeZeroes(file, 0, bytes);
        return file;
    }

    /**
     * Prepares a segment. Does not even start if the disk is too full, because other files may need the remaining
     * space.
     */
    private SegmentFile prepare(WriteThrottle speed) throws IOException {
        if (files.freeBytes() < segmentBytes) {
            throw new DiskFullException(diskFull());
        }
        SegmentFile file = files.create(SPARE);
        try {
            fill(file, segmentBytes, speed, () -> givenUp.getCount() == 0);
            return file;
        } catch (IOException failed) {
            boolean full = isFull(failed);
            file.close();
            files.delete(SPARE);
            throw full ? new DiskFullException(diskFull(), failed) : failed;
        }
    }

    /**
     * Whether the disk is full. The message comes from the operating system and may be in another language, so this
     * also checks the free space.
     */
    private boolean isFull(IOException failed) throws IOException {
        String message = String.valueOf(failed.getMessage());
        return message.contains("No space left") || message.contains("uota") || files.freeBytes() < CHUNK_BYTES;
    }

    private String diskFull() {
        return "there is no space for a segment of " + segmentBytes + " bytes beside " + files.pathOf(SPARE);
    }

    /** Discards a file that is prepared or being prepared. Waits for the write in progress. */
    void close() throws IOException {
        giveUp();
        hurry();
        FutureTask<SegmentFile> task = preparing;
        if (task == null) {
            return;
        }
        preparing = null;
        try {
            task.get().close();
        } catch (ExecutionException expected) {
            // The task was stopped or failed. The file is deleted in both cases.
        } catch (InterruptedException interrupted) {
            throw interrupted();
        }
        files.delete(SPARE);
    }
}
