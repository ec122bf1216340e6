package io.lockservice.paxos;

import io.lockservice.log.LogEntry;
import java.util.List;
import java.util.TreeMap;

/**
 * Chunks of chosen entries that wait for the slots before them. A peer sends several chunks at a time and none twice, so
 * dropping one that has overtaken another would cost a timeout.
 */
final class OutOfOrderChunks {
    /** As many chunks as two peers may have in flight. */
    static final int KEPT = 2 * LogSender.MAX_CHUNKS;

    private final TreeMap<Long, List<LogEntry>> byFirstSlot = new TreeMap<>();

    /** Keeps {@code chunk}. If there are too many, the one that is needed last is dropped. */
    void add(List<LogEntry> chunk) {
        if (!chunk.isEmpty()) {
            byFirstSlot.merge(chunk.getFirst().slot(), chunk, (one, other) -> one.size() < other.size() ? other : one);
        }
        if (byFirstSlot.size() > KEPT) {
            byFirstSlot.pollLastEntry();
        }
    }

    /** Whether the first chunk leaves no gap after {@code chosenSlot}. */
    boolean continues(long chosenSlot) {
        return byFirstSlot.floorKey(chosenSlot + 1) != null;
    }

    /** Removes and returns the first chunk if it leaves no gap after {@code chosenSlot}. Otherwise the result is empty. */
    List<LogEntry> take(long chosenSlot) {
        return continues(chosenSlot) ? byFirstSlot.pollFirstEntry().getValue() : List.of();
    }

    void clear() {
        byFirstSlot.clear();
    }
}
