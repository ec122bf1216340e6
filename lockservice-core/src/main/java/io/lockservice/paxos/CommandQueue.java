package io.lockservice.paxos;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Commands that wait for a slot, in order. Their total size is limited.
 *
 * <p>Each slot costs every replica a message, a sync and several wake-ups, however few commands it has. So an urgent command
 * gets a slot at once only if no other slot is open. Otherwise commands gather until the open slots are chosen, until they fill a
 * batch, or until {@link #hurry}. The batches grow with the load, and a single client never waits.
 */
final class CommandQueue {
    private final ArrayDeque<byte[]> commands = new ArrayDeque<>();
    private final long maxBytes;
    private final long batchBytes;
    private long bytes;
    private boolean hasUrgent;
    private boolean isHurried;

    /** A queue of at most {@code maxBytes}, whose batches have at most {@code batchBytes} unless one command is larger. */
    CommandQueue(long maxBytes, long batchBytes) {
        this.maxBytes = maxBytes;
        this.batchBytes = batchBytes;
    }

    /** Adds a command. Returns false if the queue is full. */
    boolean offer(byte[] command, boolean isUrgent) {
        if (bytes + command.length > maxBytes) {
            return false;
        }
        commands.add(command);
        bytes += command.length;
        hasUrgent |= isUrgent;
        return true;
    }

    boolean isEmpty() {
        return commands.isEmpty();
    }

    /** Whether the first commands need a slot now, while {@code openSlots} are not chosen yet. */
    boolean isDue(int openSlots) {
        return isHurried || bytes >= batchBytes || (hasUrgent && openSlots == 0);
    }

    /** Makes all commands due. */
    void hurry() {
        isHurried = !commands.isEmpty();
    }

    /** Removes and returns the first command, and those after it that fit into a batch together with it. */
    List<byte[]> nextBatch() {
        List<byte[]> batch = new ArrayList<>();
        long taken = 0;
        while (!commands.isEmpty() && (batch.isEmpty() || taken + commands.peek().length <= batchBytes)) {
            byte[] command = commands.remove();
            taken += command.length;
            batch.add(command);
        }
        bytes -= taken;
        hasUrgent &= !commands.isEmpty();
        isHurried &= !commands.isEmpty();
        return batch;
    }

    void clear() {
        commands.clear();
        bytes = 0;
        hasUrgent = false;
        isHurried = false;
    }
}
