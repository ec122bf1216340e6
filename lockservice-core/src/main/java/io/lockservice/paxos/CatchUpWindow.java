package io.lockservice.paxos;

import java.util.ArrayDeque;

/**
 * The chunks of the log that are in flight to one lagging peer. The peer asks again after each chunk, which confirms that
 * chunk. With only one chunk for each round trip, a distant or busy peer might never catch up. So the window starts with one
 * chunk, grows with each confirmation, and starts over when the peer repeats a request, asks for other slots, or has not asked
 * for so long that what it lacks must have been lost.
 */
final class CatchUpWindow {
    private final int mostChunks;
    /** The last slot of each chunk that the peer has not confirmed. */
    private final ArrayDeque<Long> lastSlots = new ArrayDeque<>();

    private long askedSlot;
    private long askedNanos;
    private long nextSlot;
    private int chunks;
    private boolean isReading;

    CatchUpWindow(int mostChunks) {
        this.mostChunks = mostChunks;
    }

    /** The peer lacks the slots from {@code fromSlot} on. It should have asked again within {@code retryNanos}. */
    void asked(long fromSlot, long retryNanos, long nowNanos) {
        if (fromSlot > askedSlot && fromSlot <= nextSlot && nowNanos - askedNanos < retryNanos) {
            lastSlots.removeIf(last -> last < fromSlot);
            chunks = Math.min(mostChunks, chunks + 1);
        } else {
            lastSlots.clear();
            nextSlot = fromSlot;
            chunks = 1;
            // The read may have been lost.
            isReading = false;
        }
        askedSlot = fromSlot;
        askedNanos = nowNanos;
    }

    /** The first slot that was not sent. */
    long nextSlot() {
        return nextSlot;
    }

    /** How many more chunks may be sent now. None while the next ones are read from the journal. */
    int room() {
        return isReading ? 0 : chunks - lastSlots.size();
    }

    /** A read of the journal from {@link #nextSlot} on has begun or ended. */
    void reading(boolean now) {
        isReading = now;
    }

    /** A chunk from {@link #nextSlot} to {@code lastSlot} was sent. */
    void sent(long lastSlot) {
        lastSlots.add(lastSlot);
        nextSlot = lastSlot + 1;
    }
}
