package io.lockservice.paxos;

import java.util.ArrayDeque;

/**
 * The chunks of the log that are on their way to one lagging peer. The peer asks again after each chunk, which confirms that
 * chunk. With only one chunk for each round trip, a distant or busy peer might never catch up. So the window starts with one
 * chunk, grows with each confirmation, and starts over when the peer repeats a request.
 */
final class CatchUpWindow {
    /** As many as a leader has open slots by default, so a network that carries those carries these. */
    static final int MOST_CHUNKS = 8;

    /** The last slot of each chunk that the peer has not confirmed. */
    private final ArrayDeque<Long> lastSlots = new ArrayDeque<>();

    private long askedSlot;
    private long nextSlot;
    private int chunks;

    /** The peer lacks the slots from {@code fromSlot} on. Returns false if it needs something else than what is being sent. */
    boolean follows(long fromSlot) {
        boolean follows = fromSlot > askedSlot && fromSlot <= nextSlot;
        askedSlot = fromSlot;
        if (follows) {
            lastSlots.removeIf(last -> last < fromSlot);
            chunks = Math.min(MOST_CHUNKS, chunks + 1);
        } else {
            lastSlots.clear();
            nextSlot = fromSlot;
            chunks = 1;
        }
        return follows;
    }

    /** The first slot that was not sent. */
    long nextSlot() {
        return nextSlot;
    }

    /** How many more chunks may be sent now. */
    int room() {
        return chunks - lastSlots.size();
    }

    /** A chunk from {@code firstSlot} to {@code lastSlot} was sent. It does not count if the window has started over since. */
    void sent(long firstSlot, long lastSlot) {
        if (firstSlot == nextSlot) {
            lastSlots.add(lastSlot);
            nextSlot = lastSlot + 1;
        }
    }
}
