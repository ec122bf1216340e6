package io.lockservice.transfer;

import io.lockservice.log.CheckpointName;
import io.lockservice.log.LogEntry;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Answers {@link TransferMessage.Behind}: compares the cost of the log that a peer lacks with that of the state, and has a fresh
 * checkpoint written if that is the cheaper way. Costs are counted in bytes of state.
 */
public final class SnapshotDonor {
    /** To execute a command takes about as long as to write, send and load this much of the state. */
    private static final long COMMAND_BYTES = 1_024;

    /** The pause after a checkpoint that was written for peers, however many of them ask. */
    private static final long PAUSE_NANOS = 10_000_000_000L;

    /** The cost of the log is noted this often within the cost of the state. */
    private static final int MARKS_IN_A_STATE = 8;

    private static final int MAX_MARKS = 128;

    private final TransferHost host;
    private final long leastBytes;

    /** The value of {@link #logBytes} after some of the latest slots. */
    private final TreeMap<Long, Long> marks = new TreeMap<>();

    private long logBytes;
    private long markedBytes;
    private long appliedSlot;
    private long stateBytes;

    /** The slot that the checkpoint for peers must cover, 0 if none is being written. */
    private long wantedSlot;

    private boolean hasWritten;
    private long writtenNanos;

    /** Any transfer costs as much as {@code leastCommands}, apart from the state. With 0, this replica answers no peer. */
    public SnapshotDonor(TransferHost host, long leastCommands) {
        this.host = host;
        this.leastBytes = leastCommands * COMMAND_BYTES;
    }

    /** Sets how much of the heap the state takes now. */
    public void stateTakes(long heapBytes) {
        stateBytes = heapBytes;
    }

    /** An entry was applied. */
    public void applied(LogEntry entry) {
        if (marks.isEmpty() || logBytes - markedBytes >= transferBytes() / MARKS_IN_A_STATE) {
            markedBytes = logBytes;
            marks.put(entry.slot() - 1, logBytes);
            if (marks.size() > MAX_MARKS) {
                marks.pollFirstEntry();
            }
        }
        appliedSlot = entry.slot();
        logBytes += entry.value().length() + entry.value().commandCount() * COMMAND_BYTES;
    }

    private long transferBytes() {
        return leastBytes + stateBytes;
    }

    /** About the cost of the log after {@code slot}. Slots before the first mark count for nothing. */
    private long bytesAfter(long slot) {
        Map.Entry<Long, Long> mark = marks.ceilingEntry(slot);
        return mark == null ? 0 : logBytes - mark.getValue();
    }

    /**
     * {@code peer} has the log only up to {@code slot}. It asks again as long as it lags, so nothing is remembered about it.
     *
     * @param newest this replica's newest checkpoint
     * @param mayWrite whether this replica can afford a checkpoint now
     */
    public void behind(int peer, long slot, @Nullable CheckpointName newest, boolean mayWrite, long nowNanos) {
        if (leastBytes == 0 || wantedSlot != 0) {
            return;
        }
        long lackingBytes = bytesAfter(slot);
        long leftBytes = bytesAfter(newest == null ? 0 : newest.slot());
        boolean isPaused = hasWritten && nowNanos - writtenNanos < PAUSE_NANOS;
        // The writing is half of a transfer's cost, and a checkpoint that exists has that behind it.
        long halfBytes = transferBytes() / 2;
        if (mayWrite && !isPaused && lackingBytes >= transferBytes() && leftBytes >= halfBytes) {
            wantedSlot = appliedSlot;
            host.wantCheckpoint();
        } else if (newest != null && lackingBytes - leftBytes >= halfBytes) {
            host.send(peer, new TransferMessage.Offered(newest));
        }
    }

    /** The newest checkpoint now covers {@code slot}. */
    public void covered(long slot, long nowNanos) {
        if (slot >= wantedSlot) {
            ended(nowNanos);
        }
    }

    /** A checkpoint could not be written. Peers have the log. */
    public void refused(long nowNanos) {
        ended(nowNanos);
    }

    private void ended(long nowNanos) {
        if (wantedSlot != 0) {
            wantedSlot = 0;
            hasWritten = true;
            writtenNanos = nowNanos;
        }
    }
}
