package io.lockservice.server.storage.journal;

import io.lockservice.check.Check;
import io.lockservice.log.Journal;
import io.lockservice.log.LogEntry;
import io.lockservice.log.LogRecord;
import io.lockservice.server.storage.files.DirectoryFiles;
import io.lockservice.server.storage.files.SegmentFiles;
import io.lockservice.server.storage.files.SegmentFiles.SegmentFile;
import io.lockservice.server.storage.files.UnreadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A journal in a directory of preallocated segments. Records are appended in batches, each with one write and one sync.
 * {@link BatchFraming} describes the format of a batch, and {@link JournalReplay} what is valid after a crash.
 *
 * <p>Threading: {@link #replay}, {@link #append}, {@link #drop} and {@link #close} must be called by one thread at a
 * time. After {@link #replay} has returned, any thread may call {@link #read} and {@link #tornWrite}. A read returns
 * what was durable when it started.
 *
 * <p>Errors: {@link JournalFailure} if the disk fails, {@link JournalCorruption} if files are damaged or cannot be
 * read, {@link io.lockservice.wire.UnknownFormat} if another version of this program wrote them. After a failed write
 * or sync, every call fails. After a failed {@link #read}, the journal can still be used.
 */
public final class SegmentedJournal implements Journal {
    private final SegmentFiles files;
    private final long binding;
    private final int segmentBytes;
    private final Reserve reserve;
    private final SegmentPreparer preparer;
    private final SegmentRemover remover;
    private final BatchBuffer batch;
    private final BatchBuffer seal;
    private final SlotIndex index = new SlotIndex();

    private FirstSegment first = FirstSegment.NONE;
    private @Nullable OpenSegment newest;
    private long nextSequence;
    private boolean appended;
    private volatile @Nullable TornWrite torn;
    private volatile @Nullable Throwable failure;
    private volatile boolean closed;

    private SegmentedJournal(SegmentFiles files, long binding, JournalSettings settings, Executor background) {
        this.files = files;
        this.binding = binding;
        this.segmentBytes = settings.segmentBytes();
        this.reserve = new Reserve(files, settings.reserveBytes());
        this.preparer = new SegmentPreparer(files, segmentBytes, reserve, background);
        this.remover = new SegmentRemover(files, 2L * segmentBytes, background);
        this.batch = new BatchBuffer(new RecordFormat(binding), settings.batchBytes());
        this.seal = new BatchBuffer(new RecordFormat(binding), 0);
    }

    /**
     * Opens the journal in an existing directory, or creates it.
     *
     * @param binding the data incarnation that every segment must contain
     * @param mustExist whether a journal was created before, so that a missing one is a loss
     * @param background prepares segments, and frees the space of deleted ones
     * @throws JournalCorruption if the journal must exist but is missing
     * @throws JournalFailure if the disk fails
     */
    public static SegmentedJournal openIn(
            Path directory, long binding, boolean mustExist, JournalSettings settings, Executor background) {
        return open(new DirectoryFiles(directory), binding, mustExist, settings, background);
    }

    /** Same as {@link #openIn}, for {@code files}, which no other process may use. */
    static SegmentedJournal open(
            SegmentFiles files, long binding, boolean mustExist, JournalSettings settings, Executor background) {
        SegmentedJournal journal = new SegmentedJournal(files, binding, settings, background);
        try {
            journal.create(mustExist, settings.firstSegmentBytes());
        } catch (UnreadableFile damaged) {
            throw JournalCorruption.unreadable(damaged);
        } catch (IOException failed) {
            throw new JournalFailure("The journal cannot be opened: " + failed.getMessage(), failed);
        }
        return journal;
    }

    /**
     * Records in {@code directory}, which has no journal yet, that only a checkpoint contains the log up to {@code
     * slot}. So if that checkpoint is lost, the replica does not start with an empty state.
     */
    public static void beginBehind(Path directory, long binding, long slot) throws IOException {
        if (!new FirstSegment(1, slot).write(new DirectoryFiles(directory), binding)) {
            throw new IOException("there is no space in " + directory);
        }
    }

    private void create(boolean mustExist, int firstSegmentBytes) throws IOException {
        first = FirstSegment.read(files, binding);
        boolean isEmpty = JournalReplay.indices(files, first).isEmpty();
        if (isEmpty && (mustExist || first.index() > 1)) {
            String missing = files.pathOf(SegmentHeader.fileName(first.index()));
            throw JournalCorruption.missing(missing, "this data directory once had a journal");
        }
        if (isEmpty || (!mustExist && JournalReplay.isUnfinishedFirst(files, binding))) {
            SegmentFile spare = preparer.prepareFirst(firstSegmentBytes);
            OpenSegment.create(files, spare, new SegmentHeader(binding, 1, 1, firstSegmentBytes))
                    .close();
        }
    }

    @Override
    public void replay(Consumer<LogRecord> consumer) {
        refuseUnlessUsable();
        Check.that(newest == null, "a journal is replayed once");
        try {
            resume(new JournalReplay(files, binding, first, index, consumer).run());
        } catch (UnreadableFile damaged) {
            throw JournalCorruption.unreadable(damaged);
        } catch (IOException failed) {
            throw fail("The journal cannot be read", failed);
        }
    }

    /**
     * Prepares the journal for appends and makes the last batch durable. The previous process may have died, or its
     * sync may have failed, after it wrote that batch. The batch was then read from the page cache and could still be
     * lost in a power failure. So it is written and synced again before the replica uses it. Earlier batches were
     * synced before later ones were written.
     */
    private void resume(JournalReplay.End end) throws IOException {
        files.delete(SegmentPreparer.SPARE);
        reserve.find();
        remover.removeBefore(first.index());
        SegmentFile file = files.open(SegmentHeader.fileName(end.header().index()));
        ByteBuffer last = end.lastBatch();
        if (last != null) {
            file.write(last, end.offset() - last.limit());
        }
        TornWrite found = end.torn();
        if (found != null) {
            SegmentPreparer.writeZeroes(file, found.offset(), found.offset() + found.lengthBytes());
        }
        file.force();
        torn = found;
        nextSequence = end.nextSequence();
        newest = new OpenSegment(end.header(), file, end.offset());
    }

    /** Lets {@code keeper} move each dropped segment away before it is deleted. Call this before {@link #replay}. */
    public void offerDroppedTo(Consumer<Path> keeper) {
        remover.offerTo(path -> keeper.accept(Path.of(path)));
    }

    /** The unfinished write that {@link #replay} found and cut, if any. */
    public Optional<TornWrite> tornWrite() {
        return Optional.ofNullable(torn);
    }

    /**
     * {@inheritDoc}
     *
     * <p>If the disk has no space for the next segment, waits until there is space or until {@link #giveUpWaiting}.
     *
     * <p>Records that exceed {@link JournalSettings#batchBytes()} are written as several batches, and each is synced
     * before the next one. After a crash, each batch is either complete or missing, so the first ones may exist without
     * the others.
     */
    @Override
    public void append(List<LogRecord> records) {
        refuseUnlessUsable();
        Check.that(newest != null, "a journal is replayed before it is appended to");
        try {
            int from = 0;
            while (from < records.size()) {
                from = appendBatch(records, from);
            }
        } catch (IOException failed) {
            throw fail("The journal cannot be written", failed);
        } catch (RuntimeException | Error failed) {
            failure = failed;
            throw failed;
        }
    }

    /** Whether an append is waiting because the disk is full and the reserve is used up. Any thread may call this. */
    public boolean isWaitingForSpace() {
        return preparer.isWaitingForSpace();
    }

    @Override
    public void giveUpWaiting() {
        preparer.giveUp();
    }

    /** Whether the reserve exists, or none is configured. Any thread may call this. */
    public boolean hasReserve() {
        return reserve.isThere();
    }

    /**
     * Creates the reserve if it is missing, and blocks until it is written. One thread other than the appending one may
     * call this.
     */
    public void makeReserve() throws IOException {
        reserve.make();
    }

    /** {@inheritDoc} If the disk is too full to record the new beginning of the journal, nothing is dropped. */
    @Override
    public void drop(long slot) {
        refuseUnlessUsable();
        Check.that(newest != null, "a journal is replayed before anything is dropped");
        FirstSegment next = new FirstSegment(index.firstNeeded(first.index(), slot), slot);
        if (next.index() == first.index()) {
            return;
        }
        try {
            if (next.write(files, binding)) {
                first = next;
                // Do this before deleting the files,
                // so that a concurrent read finds no entry instead of a missing or shortened file.
                index.forgetBefore(next.index());
                remover.removeBefore(first.index());
            }
        } catch (IOException failed) {
            throw fail("The beginning of the journal cannot be dropped", failed);
        }
    }

    /**
     * Checks that a checkpoint contains all dropped entries.
     *
     * @param checkpointSlot the slot of the newest intact checkpoint, 0 if there is none
     * @throws JournalCorruption if dropped entries are missing
     */
    public void expectKnown(long checkpointSlot) {
        if (first.droppedSlot() > checkpointSlot) {
            throw JournalCorruption.withoutCheckpoint(files.pathOf(FirstSegment.FILE), first.droppedSlot());
        }
    }

    private int appendBatch(List<LogRecord> records, int from) throws IOException {
        batch.clear();
        int to = from;
        while (to < records.size() && batch.add(records.get(to))) {
            to++;
        }
        OpenSegment segment = segmentFor(BatchFraming.frameBytes(batch.payloadBytes()));
        int start = segment.end();
        segment.append(batch, BatchFraming.RECORDS, nextSequence);
        nextSequence++;
        appended = true;
        for (int i = 0; i < batch.count(); i++) {
            int offset = start + batch.offset(i);
            index.add(records.get(from + i), SlotIndex.position(segment.header().index(), offset));
        }
        if (segment.isAQuarterFull()) {
            preparer.start();
        }
        if (segment.isHalfFull()) {
            preparer.hurry();
        }
        return to;
    }

    private OpenSegment segmentFor(int frameBytes) throws IOException {
        OpenSegment segment = Check.present(newest, "the journal is open");
        if (segment.hasRoomFor(frameBytes)) {
            return segment;
        }
        int most = segmentBytes - SegmentHeader.BLOCK_BYTES - BatchFraming.HEAD_BYTES;
        if (frameBytes > most) {
            throw new IOException("a record needs " + frameBytes + " bytes and a segment has room for " + most);
        }
        return roll(segment, frameBytes);
    }

    /**
     * Starts the next segment. It must be durable before the seal is written, because the seal proves that it exists.
     */
    private OpenSegment roll(OpenSegment full, int frameBytes) throws IOException {
        SegmentFile prepared = preparer.take(SegmentHeader.BLOCK_BYTES + frameBytes + BatchFraming.HEAD_BYTES);
        int lengthBytes = Math.toIntExact(prepared.size());
        SegmentHeader header = new SegmentHeader(binding, full.header().index() + 1, nextSequence, lengthBytes);
        OpenSegment successor = OpenSegment.create(files, prepared, header);
        newest = successor;
        seal.clear();
        full.append(seal, BatchFraming.SEAL, nextSequence);
        full.close();
        return successor;
    }

    @Override
    public List<LogEntry> read(long fromSlot, int maxBytes) {
        refuseUnlessUsable();
        List<LogEntry> entries = new ArrayList<>();
        try {
            read(fromSlot, maxBytes, entries);
        } catch (JournalCorruption damaged) {
            if (entries.isEmpty()) {
                throw damaged;
            }
        } catch (IOException failed) {
            if (entries.isEmpty()) {
                throw new JournalFailure("The journal cannot be read: " + failed.getMessage(), failed);
            }
        }
        return entries;
    }

    /** Adds the entries that can be read to {@code entries}. */
    private void read(long fromSlot, int maxBytes, List<LogEntry> entries) throws IOException {
        long bytes = 0;
        try (EntryReader reader = new EntryReader(files, binding)) {
            long slot = fromSlot;
            for (long at = index.get(slot); at != SlotIndex.NONE; at = index.get(slot)) {
                LogEntry entry = readUnlessDropped(reader, at, slot);
                if (entry == null) {
                    return;
                }
                bytes += entry.value().length();
                if (bytes > maxBytes && !entries.isEmpty()) {
                    return;
                }
                entries.add(entry);
                slot++;
            }
        }
    }

    private @Nullable LogEntry readUnlessDropped(EntryReader reader, long position, long slot) throws IOException {
        try {
            return reader.read(position, slot);
        } catch (IOException | JournalCorruption failed) {
            if (index.get(slot) == SlotIndex.NONE) {
                return null;
            }
            throw failed;
        }
    }

    /**
     * Closes the files. Everything that was appended is already durable. Appends an empty batch, so that an intact batch
     * follows the last one with records. Otherwise, damage to that one while the replica is down would look like a torn
     * write.
     */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            closeNewest();
            preparer.close();
        } catch (IOException failed) {
            throw fail("The journal cannot be closed", failed);
        }
    }

    private void closeNewest() throws IOException {
        OpenSegment segment = newest;
        if (segment == null) {
            return;
        }
        try {
            if (appended && failure == null && segment.hasRoomFor(BatchFraming.HEAD_BYTES)) {
                batch.clear();
                segment.append(batch, BatchFraming.RECORDS, nextSequence);
            }
        } finally {
            segment.close();
        }
    }

    private void refuseUnlessUsable() {
        Throwable earlier = failure;
        if (earlier != null) {
            throw new JournalFailure(
                    "The journal failed before and is not used again: " + earlier.getMessage()
                            + ". Restart the replica.",
                    earlier);
        }
        if (closed) {
            throw new JournalFailure("The journal is closed.", null);
        }
    }

    private JournalFailure fail(String what, IOException cause) {
        failure = cause;
        return new JournalFailure(
                what + ": " + cause.getMessage() + ". It is unknown what reached the disk, so the replica must stop;"
                        + " check the disk and restart it.",
                cause);
    }
}
