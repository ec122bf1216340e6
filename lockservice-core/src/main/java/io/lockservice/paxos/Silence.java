package io.lockservice.paxos;

/** How long others have been silent while this replica listened. Its own pauses say nothing about them, so they do not count. */
final class Silence {
    private long heardNanos;

    /** The same time, moved forward by the pauses since. */
    private long countedFromNanos;

    Silence(long heardNanos) {
        this.heardNanos = heardNanos;
        this.countedFromNanos = heardNanos;
    }

    /** The others were alive at {@code nanos}. That may be before a pause, because an answer counts from its question. */
    void heard(long nanos) {
        if (countedFromNanos == heardNanos || nanos - countedFromNanos > 0) {
            countedFromNanos = nanos;
        }
        heardNanos = nanos;
    }

    /** This replica was paused for {@code nanos}. */
    void heldUp(long nanos) {
        countedFromNanos += nanos;
    }

    /** The length without the pauses. */
    long countedNanos(long nowNanos) {
        return nowNanos - countedFromNanos;
    }

    /** The length with the pauses. */
    long wholeMs(long nowNanos) {
        return (nowNanos - heardNanos) / 1_000_000;
    }

    /** The length in words for the log. */
    String describe(long nowNanos) {
        long pausedMs = (countedFromNanos - heardNanos) / 1_000_000;
        String paused = pausedMs == 0 ? "" : ", of which this replica was paused for about " + pausedMs + " ms";
        return wholeMs(nowNanos) + " ms" + paused;
    }
}
