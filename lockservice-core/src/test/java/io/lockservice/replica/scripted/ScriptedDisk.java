package io.lockservice.replica.scripted;

import io.lockservice.bootstrap.RestoredBackup;
import io.lockservice.checkpoint.Checkpoint;
import io.lockservice.checkpoint.CheckpointCodec;
import io.lockservice.checkpoint.KeptCheckpoints;
import io.lockservice.checkpoint.RecoveredCheckpoints;
import io.lockservice.checkpoint.RestoredCheckpoint;
import io.lockservice.log.CheckpointName;
import io.lockservice.log.Chunk;
import io.lockservice.log.JournalRead;
import io.lockservice.log.LogEntry;
import io.lockservice.log.LogRecord;
import io.lockservice.replica.Effect;
import io.lockservice.replica.Input;
import io.lockservice.wire.Hash64;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The disk of one {@link ScriptedReplica}, with its checkpoints and a journal. As in the real journal, only
 * synced records can be read.
 */
public final class ScriptedDisk {

    private final Consumer<Input> answer;
    private final List<LogRecord> journal = new ArrayList<>();
    private final List<LogRecord> unsynced = new ArrayList<>();
    private final TreeMap<Long, Chunk> checkpoints = new TreeMap<>();
    private final List<Integer> hurries = new ArrayList<>();
    private @Nullable Chunk incoming;
    private long lastSequence;
    private boolean stalled;
    private long syncMs;
    private long syncLeftMs;

    /** How many of the unsynced records the running sync has. The last of them has {@link #syncingSequence}. */
    private int syncing;

    private long syncingSequence;

    private @Nullable Chunk restored;
    private long restoredRevision;

    ScriptedDisk(Consumer<Input> answer) {
        this.answer = answer;
    }

    /** From now on a sync takes {@code ms}. Records that arrive meanwhile wait for the next one. */
    public void slow(long ms) {
        syncMs = ms;
    }

    /** From now on nothing is synced. */
    public void stall() {
        stalled = true;
    }

    /** Syncs the waiting records with the next step, and later records at once. */
    public void resume() {
        stalled = false;
        sync();
    }

    /** The records that a new process would find in the journal, in order. */
    public List<LogRecord> journal() {
        return List.copyOf(journal);
    }

    /** The slots of the complete checkpoints, ascending. */
    public List<Long> checkpointSlots() {
        return List.copyOf(checkpoints.keySet());
    }

    /** The percentage of each order to hurry a checkpoint, in order. */
    public List<Integer> hurries() {
        return List.copyOf(hurries);
    }

    /** The newest checkpoint is found damaged at the next start: it is as if it were not there. */
    public void damageNewestCheckpoint() {
        checkpoints.pollLastEntry();
    }

    /** The content of the newest checkpoint. */
    public RestoredCheckpoint newest() {
        return read(checkpoints.lastEntry().getValue(), Integer.MAX_VALUE);
    }

    /** Puts a restored checkpoint on the empty disk. {@code revision} is that of the backup. */
    void restore(Checkpoint checkpoint, long revision) {
        restored = write(checkpoint);
        restoredRevision = revision;
    }

    RecoveredCheckpoints open(int maxContentBytes) {
        lastSequence = 0;
        incoming = null;
        Chunk backup = restored;
        if (backup != null && checkpoints.isEmpty()) {
            return new RecoveredCheckpoints(List.of(), null, new RestoredBackup(backup.name(), restoredRevision));
        }
        return checkpoints.isEmpty()
                ? RecoveredCheckpoints.NONE
                : new RecoveredCheckpoints(
                        checkpoints.values().stream().map(Chunk::name).toList(),
                        read(checkpoints.lastEntry().getValue(), maxContentBytes));
    }

    void replay(Consumer<LogRecord> consumer) {
        journal().forEach(consumer);
    }

    void forgetUnsynced() {
        unsynced.clear();
        syncing = 0;
        stalled = false;
    }

    void syncAll() {
        stalled = false;
        syncMs = 0;
        pass(syncLeftMs);
    }

    void clear() {
        journal.clear();
        unsynced.clear();
        syncing = 0;
        checkpoints.clear();
        restored = null;
    }

    void pass(long ms) {
        syncLeftMs -= ms;
        sync();
    }

    /** Ends the running sync if its time is over, and begins the next one. */
    void sync() {
        while (!stalled && !unsynced.isEmpty()) {
            if (syncing == 0) {
                syncing = unsynced.size();
                syncingSequence = lastSequence;
                syncLeftMs = syncMs;
            }
            if (syncLeftMs > 0) {
                return;
            }
            List<LogRecord> synced = unsynced.subList(0, syncing);
            journal.addAll(synced);
            synced.clear();
            syncing = 0;
            answer.accept(new Input.Durable(syncingSequence));
        }
    }

    void carryOut(Effect effect, int maxContentBytes) {
        if (effect instanceof Effect.Persist persist) {
            unsynced.add(persist.record());
            lastSequence = persist.sequence();
        } else if (effect instanceof Effect.ReadLog wanted) {
            JournalRead read = wanted.read();
            answer.accept(new Input.LogRead(read, readLog(read.fromSlot(), read.maxBytes())));
        } else if (effect instanceof Effect.DropLog drop) {
            journal.removeIf(record -> isDroppable(record, drop.throughSlot()));
        } else if (effect instanceof Effect.TakeCheckpoint take) {
            answer.accept(new Input.CheckpointTaken(keep(write(take.checkpoint()), take.kept())));
        } else if (effect instanceof Effect.HurryCheckpoint hurry) {
            hurries.add(hurry.percent());
        } else if (effect instanceof Effect.ReadChunk read) {
            answer.accept(new Input.ChunkRead(read.peer(), chunk(read.name(), read.offset(), read.maxBytes())));
        } else if (effect instanceof Effect.ResumeTransfer resume) {
            incoming = new Chunk(resume.name(), 0, new byte[0]);
            answer.accept(new Input.ChunkStored(resume.name(), 0));
        } else if (effect instanceof Effect.StoreChunk store) {
            answer.accept(new Input.ChunkStored(store.chunk().name(), append(store.chunk())));
        } else if (effect instanceof Effect.InstallCheckpoint install) {
            Chunk whole = restored != null && restored.name().equals(install.name()) ? restored : incoming;
            if (whole != null) {
                keep(whole, KeptCheckpoints.TWO);
                answer.accept(new Input.CheckpointInstalled(install.name(), read(whole, maxContentBytes)));
            }
        }
    }

    private static boolean isDroppable(LogRecord record, long throughSlot) {
        return (record instanceof LogRecord.Accepted accepted
                        && accepted.entry().slot() <= throughSlot)
                || (record instanceof LogRecord.Installed installed && installed.slot() <= throughSlot);
    }

    private List<LogEntry> readLog(long fromSlot, int maxBytes) {
        Map<Long, LogEntry> accepted = new HashMap<>();
        for (LogRecord record : journal) {
            if (record instanceof LogRecord.Accepted each) {
                accepted.put(each.entry().slot(), each.entry());
            }
        }
        List<LogEntry> entries = new ArrayList<>();
        long bytes = 0;
        for (LogEntry next = accepted.get(fromSlot); next != null; next = accepted.get(next.slot() + 1)) {
            bytes += next.value().length();
            if (bytes > maxBytes && !entries.isEmpty()) {
                break;
            }
            entries.add(next);
        }
        return entries;
    }

    private CheckpointName keep(Chunk file, KeptCheckpoints kept) {
        checkpoints.remove(kept.replacedSlot());
        checkpoints.put(file.name().slot(), file);
        while (checkpoints.size() > kept.count()) {
            checkpoints.pollFirstEntry();
        }
        return file.name();
    }

    private static Chunk write(Checkpoint checkpoint) {
        WireWriter out = new WireWriter();
        CheckpointCodec.write(
                ScriptedCell.NAME, checkpoint, (key, value) -> out.bytes(key).bytes(value));
        byte[] bytes = out.toBytes();
        return new Chunk(new CheckpointName(checkpoint.slot(), bytes.length, Hash64.fnv1a(bytes)), 0, bytes);
    }

    private static RestoredCheckpoint read(Chunk file, int maxContentBytes) {
        List<Map.Entry<byte[], byte[]>> records = new ArrayList<>();
        WireReader in = new WireReader(file.bytes());
        while (in.remaining() > 0) {
            records.add(Map.entry(in.bytes(), in.bytes()));
        }
        return CheckpointCodec.read(ScriptedCell.NAME, maxContentBytes, records.iterator());
    }

    private Chunk chunk(CheckpointName name, long offset, int maxBytes) {
        Chunk file = checkpoints.get(name.slot());
        if (file == null || !file.name().equals(name)) {
            return new Chunk(name, offset, new byte[0]);
        }
        int end = (int) Math.min(name.lengthBytes(), offset + maxBytes);
        return new Chunk(name, offset, Arrays.copyOfRange(file.bytes(), (int) offset, end));
    }

    private long append(Chunk chunk) {
        byte[] before = incoming == null ? new byte[0] : incoming.bytes();
        byte[] all = Arrays.copyOf(before, before.length + chunk.bytes().length);
        System.arraycopy(chunk.bytes(), 0, all, before.length, chunk.bytes().length);
        incoming = new Chunk(chunk.name(), 0, all);
        return all.length;
    }
}
