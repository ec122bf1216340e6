package io.lockservice.paxos;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Commands that wait for a slot, in order. Their total size is limited.
 *
 * <p>Each slot costs every replica a message, a sync and several wake-ups, however few commands it has. So an urgent command
 * gets a slot once the open slots are chosen and {@link BatchDelay} is over. All commands get one if they fill a batch, and after
 * a {@link #tick} or two. The batches grow with the load, and at low load nothing waits.
 */
final class CommandQueue {
    /** A batch has about this much work at most, see {@link #offer}. A replica applies it in one step. */
    static final int BATCH_WORK = 2_000;

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Queued(byte[] command, int work) {}

    private final ArrayDeque<Queued> commands = new ArrayDeque<>();
    private final long maxBytes;
    private final long batchBytes;
    private final BatchDelay batchDelay;
    private long bytes;
    private int urgent;
    private boolean isHurried;

    /** Whether commands have waited without an open slot since the last tick. */
    private boolean wasIdle;

    /** A queue of at most {@code maxBytes}, whose batches have at most {@code batchBytes} unless one command is larger. */
    CommandQueue(long maxBytes, long batchBytes, BatchDelay batchDelay) {
        this.maxBytes = maxBytes;
        this.batchBytes = batchBytes;
        this.batchDelay = batchDelay;
    }

    /** Adds a command that changes or notifies {@code work} nodes and sessions. Returns false if the queue is full. */
    boolean offer(byte[] command, boolean isUrgent, int work) {
        // A command that is larger than the whole queue would otherwise be retried for ever.
        if (bytes + command.length > maxBytes && !commands.isEmpty()) {
            return false;
        }
        commands.add(new Queued(command, work));
        bytes += command.length;
        urgent += isUrgent ? 1 : 0;
        return true;
    }

    boolean isEmpty() {
        return commands.isEmpty();
    }

    /** Whether the first commands need a slot now, while {@code openSlots} are not chosen yet. */
    boolean isDue(int openSlots, long nowNanos) {
        return isHurried || bytes >= batchBytes || (urgent > 0 && openSlots == 0 && nanosUntilBatchDue(nowNanos) == 0);
    }

    /** No slot is open. */
    void allChosen(long nowNanos) {
        batchDelay.allChosen(urgent, nowNanos);
    }

    /** How much longer urgent commands wait for more, although no slot is open; 0 if none do. */
    long nanosUntilBatchDue(long nowNanos) {
        return batchDelay.nanosUntilDue(urgent, nowNanos);
    }

    /**
     * Makes urgent commands due, so that they do not wait for a long round trip. The others are due after a whole tick without open slots.
     * An urgent command usually comes before that. Behind a slot of theirs, it would wait for two syncs.
     */
    void tick(int openSlots) {
        isHurried |= urgent > 0 || wasIdle;
        wasIdle = openSlots == 0 && !commands.isEmpty();
    }

    /** Removes and returns the first command, and those after it that fit into a batch together with it. */
    List<byte[]> nextBatch(long nowNanos) {
        List<byte[]> batch = new ArrayList<>();
        long taken = 0;
        long work = 0;
        while (!commands.isEmpty()
                && (batch.isEmpty() || (taken + commands.peek().command().length <= batchBytes && work < BATCH_WORK))) {
            Queued next = commands.remove();
            taken += next.command().length;
            work += next.work();
            batch.add(next.command());
        }
        bytes -= taken;
        batchDelay.opened(Math.min(urgent, batch.size()), nowNanos);
        // The queue does not record which commands are urgent, so assume that the urgent commands are still in it.
        urgent = Math.min(urgent, commands.size());
        isHurried &= !commands.isEmpty();
        wasIdle = false;
        return batch;
    }

    void clear() {
        commands.clear();
        bytes = 0;
        urgent = 0;
        isHurried = false;
        wasIdle = false;
    }
}
