package io.lockservice.sim.cluster;

import io.lockservice.bootstrap.RestoredBackup;
import io.lockservice.checkpoint.RecoveredCheckpoints;
import io.lockservice.log.DiskSpace;
import io.lockservice.log.LogEntry;
import io.lockservice.log.LogRecord;
import io.lockservice.log.ProposalNumber;
import io.lockservice.sim.invariant.Violation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The simulated journal of a replica, with group commit. Only one sync runs at a time, and it covers everything
 * appended before it started. A crash keeps the synced records and a random prefix of the others.
 */
public final class Disk {
    private static final long SLOW_READ_NANOS = 150_000_000;
    private static final long MAX_UNNOTICED_NANOS = 500_000_000;

    private final Scheduler scheduler;
    private final SplittableRandom random;
    private final List<LogRecord> durable = new ArrayList<>();
    private final ArrayDeque<Unsynced> unsynced = new ArrayDeque<>();
    private final Map<Long, LogEntry> durableEntries = new HashMap<>();
    private final Map<Long, LogEntry> appendedEntries = new HashMap<>();
    private final Map<Long, LogEntry> readableEntries = new HashMap<>();
    private long droppedSlot;
    private ProposalNumber durablePromise = ProposalNumber.NONE;
    private LongConsumer onDurable = sequence -> {};
    private final Checkpoints checkpoints;
    private final boolean hidesUnsynced;
    private long usualNanos;
    private long stalledUntilNanos;
    private long process;
    private boolean syncing;
    private boolean readsQueue;
    private DiskSpace room = DiskSpace.ENOUGH;
    private int reserveRecords;
    private Runnable onRoom = () -> {};

    /** If {@code hidesUnsynced}, only synced records can be read, as with the real journal. */
    Disk(Scheduler scheduler, SplittableRandom random, long usualNanos, boolean hidesUnsynced) {
        this.scheduler = scheduler;
        this.random = random;
        this.usualNanos = usualNanos;
        this.hidesUnsynced = hidesUnsynced;
        // A separate random source, so that the timing of checkpoints does not change the rest of the run.
        checkpoints = new Checkpoints(scheduler, new SplittableRandom(usualNanos), () -> room != DiskSpace.ENOUGH);
    }

    /** The data that a process finds when it starts. */
    public record Found(
            List<LogRecord> records,
            List<Checkpoints.File> files,
            @Nullable RestoredBackup backup) {
        /** The checkpoints as decoded by the production code. */
        RecoveredCheckpoints checkpoints(String cell, int maxContentBytes) {
            return Checkpoints.read(files, backup, cell, maxContentBytes);
        }
    }

    /** Starts a process on this disk and returns the data it finds. {@code durableUpTo} is called after each sync. */
    Found open(LongConsumer durableUpTo) {
        onDurable = durableUpTo;
        List<Checkpoints.File> files = checkpoints.open();
        long newest = files.isEmpty() ? 0 : files.get(files.size() - 1).name().slot();
        Violation.unless(
                newest >= droppedSlot,
                Disk.class,
                "the log was dropped up to slot %d, and the newest checkpoint has only slot %d",
                droppedSlot,
                newest);
        return new Found(new ArrayList<>(durable), files, checkpoints.heldBack());
    }

    /**
     * Makes the only checkpoint unreadable, provided that the journal still has the log from its beginning. Returns
     * whether it did.
     */
    boolean loseOnlyCheckpoint() {
        if (checkpoints.newestSlot() == 0 || droppedSlot > 0) {
            return false;
        }
        while (checkpoints.newestSlot() > 0) {
            checkpoints.loseNewest();
        }
        return true;
    }

    /** The checkpoints on this disk. */
    public Checkpoints checkpoints() {
        return checkpoints;
    }

    /** Appends a record. The callback of {@link #open} is run once it is synced. */
    void append(long sequence, LogRecord record) {
        unsynced.add(new Unsynced(sequence, record));
        index(record, appendedEntries);
        if (!hidesUnsynced) {
            index(record, readableEntries);
        }
        if (!syncing) {
            sync();
        }
    }

    /** Ends the current process. Keeps the synced records and a random prefix of the others. */
    void crash() {
        int kept = unsynced.isEmpty() || room == DiskSpace.NONE ? 0 : random.nextInt(unsynced.size() + 1);
        for (int i = 0; i < kept; i++) {
            settle(unsynced.remove().record);
        }
        unsynced.clear();
        appendedEntries.clear();
        appendedEntries.putAll(durableEntries);
        readableEntries.clear();
        durable.forEach(record -> index(record, readableEntries));
        syncing = false;
        process++;
        checkpoints.crash();
        onDurable = sequence -> {};
    }

    /** Deletes all data. No process may be running. */
    void wipe() {
        durable.clear();
        durableEntries.clear();
        appendedEntries.clear();
        readableEntries.clear();
        droppedSlot = 0;
        durablePromise = ProposalNumber.NONE;
        checkpoints.wipe();
    }

    /** The last accepted entries of consecutive slots, as {@link io.lockservice.log.Journal#read} specifies. */
    public List<LogEntry> read(long fromSlot, int maxBytes) {
        List<LogEntry> entries = new ArrayList<>();
        long bytes = 0;
        for (long slot = fromSlot; ; slot++) {
            LogEntry entry = readableEntries.get(slot);
            if (entry == null || (!entries.isEmpty() && bytes + entry.value().length() > maxBytes)) {
                return entries;
            }
            bytes += entry.value().length();
            entries.add(entry);
        }
    }

    /**
     * Drops entries up to {@code slot}, as {@link io.lockservice.log.Journal#drop} allows. Only affects a random prefix
     * of what was written before the last promise.
     */
    void drop(long slot) {
        droppedSlot = Math.max(droppedSlot, slot);
        int lastPromise = durable.size() - 1;
        while (lastPromise > 0 && !(durable.get(lastPromise) instanceof LogRecord.Promised)) {
            lastPromise--;
        }
        int beginning = lastPromise <= 0 ? 0 : random.nextInt(lastPromise + 1);
        List<LogRecord> dropped = durable.subList(0, beginning).stream()
                .filter(record -> isDroppable(record, slot))
                .toList();
        List<LogRecord> kept = new ArrayList<>(durable.subList(0, beginning));
        kept.removeAll(dropped);
        kept.addAll(durable.subList(beginning, durable.size()));
        durable.clear();
        durable.addAll(kept);
        ProposalNumber promised = dropped.stream()
                .filter(record -> record instanceof LogRecord.Promised)
                .map(Disk::numberIn)
                .max(Comparator.naturalOrder())
                .orElse(ProposalNumber.NONE);
        durablePromise = durable.stream()
                .map(Disk::numberIn)
                .max(Comparator.naturalOrder())
                .orElse(ProposalNumber.NONE);
        Violation.unless(
                !promised.isAbove(durablePromise),
                Disk.class,
                "with the log up to slot %d the promise of %s was dropped",
                slot,
                promised);
        for (LogRecord record : dropped) {
            if (record instanceof LogRecord.Accepted accepted) {
                readableEntries.remove(accepted.entry().slot(), accepted.entry());
            }
        }
    }

    private static boolean isDroppable(LogRecord record, long slot) {
        if (record instanceof LogRecord.Accepted accepted) {
            return accepted.entry().slot() <= slot;
        }
        return !(record instanceof LogRecord.Installed installed) || installed.slot() <= slot;
    }

    /** Fills the disk: only {@code records} more records fit, and further ones wait. */
    public void fill(int records) {
        reserveRecords = records;
        become(records > 0 ? DiskSpace.LOW : DiskSpace.NONE);
    }

    /** Frees disk space. */
    public void makeRoom() {
        become(DiskSpace.ENOUGH);
        if (!syncing && !unsynced.isEmpty()) {
            sync();
        }
    }

    private void become(DiskSpace next) {
        if (room != next) {
            room = next;
            // Free disk space is only checked from time to time.
            scheduler.after(random.nextLong(MAX_UNNOTICED_NANOS), onRoom);
        }
    }

    /** How much disk space is free. */
    public DiskSpace room() {
        return room;
    }

    /** Sets a callback that is run shortly after the amount of free space has changed. */
    void watch(Runnable newOnRoom) {
        onRoom = newOnRoom;
    }

    /** Sets the usual duration of a sync. */
    public void speed(long newUsualNanos) {
        usualNanos = newUsualNanos;
    }

    /** Lets no sync end within the next {@code nanos}. */
    public void stall(long nanos) {
        stalledUntilNanos = Math.max(stalledUntilNanos, scheduler.now() + nanos);
    }

    /** Sets whether some reads are delayed for a long time by others. */
    public void queueReads(boolean queue) {
        readsQueue = queue;
    }

    /** The duration of the next read: similar to a sync, or much longer. */
    long readNanos() {
        long queued = readsQueue && random.nextInt(4) == 0 ? random.nextLong(SLOW_READ_NANOS) : 0;
        return queued + usualNanos / 2 + random.nextLong(usualNanos + 1);
    }

    /** The highest promise that would survive a crash. */
    public ProposalNumber durablePromise() {
        return durablePromise;
    }

    /** The same without the numbers of entries, which may have been learned from a peer. */
    public ProposalNumber durablePromiseRecord() {
        return durable.stream()
                .filter(record -> record instanceof LogRecord.Promised)
                .map(Disk::numberIn)
                .max(Comparator.naturalOrder())
                .orElse(ProposalNumber.NONE);
    }

    /** The accepted entry of a slot that would survive a crash, or null if there is none. */
    public @Nullable LogEntry durableEntry(long slot) {
        return durableEntries.get(slot);
    }

    /** The last accepted entry of a slot, synced or not, or null if there is none. */
    public @Nullable LogEntry appendedEntry(long slot) {
        return appendedEntries.get(slot);
    }

    /** The last slot that is known to be chosen from data that would survive a crash. */
    public long durablyChosenSlot() {
        long chosen = checkpoints.newestSlot();
        for (LogRecord record : durable) {
            if (record instanceof LogRecord.Chosen note) {
                chosen = Math.max(chosen, note.slot());
            }
        }
        return chosen;
    }

    /** The number of records that would survive a crash. */
    public int durableCount() {
        return durable.size();
    }

    private void sync() {
        if (room == DiskSpace.NONE) {
            return;
        }
        syncing = true;
        endSyncAfter(usualNanos / 2 + random.nextLong(usualNanos + 1), unsynced.size());
    }

    private void endSyncAfter(long nanos, int batch) {
        long starter = process;
        scheduler.after(nanos, () -> {
            if (starter != process) {
                return;
            }
            if (scheduler.now() < stalledUntilNanos) {
                endSyncAfter(stalledUntilNanos - scheduler.now(), batch);
            } else {
                synced(batch);
            }
        });
    }

    private void synced(int batch) {
        long last = 0;
        for (int i = 0; i < batch; i++) {
            Unsynced next = unsynced.remove();
            settle(next.record);
            last = next.sequence;
        }
        syncing = false;
        reserveRecords -= batch;
        if (room == DiskSpace.LOW && reserveRecords <= 0) {
            become(DiskSpace.NONE);
        }
        if (!unsynced.isEmpty()) {
            sync();
        }
        onDurable.accept(last);
    }

    private void settle(LogRecord record) {
        durable.add(record);
        index(record, durableEntries);
        if (hidesUnsynced) {
            index(record, readableEntries);
        }
        ProposalNumber number = numberIn(record);
        if (number.isAbove(durablePromise)) {
            durablePromise = number;
        }
    }

    private static ProposalNumber numberIn(LogRecord record) {
        if (record instanceof LogRecord.Promised promised) {
            return promised.number();
        }
        return record instanceof LogRecord.Accepted accepted ? accepted.entry().number() : ProposalNumber.NONE;
    }

    private static void index(LogRecord record, Map<Long, LogEntry> entries) {
        if (record instanceof LogRecord.Accepted accepted) {
            entries.put(accepted.entry().slot(), accepted.entry());
        }
    }

    private record Unsynced(long sequence, LogRecord record) {}
}
