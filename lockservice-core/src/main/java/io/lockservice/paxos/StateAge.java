package io.lockservice.paxos;

/**
 * Computes an upper bound for the age of this replica's state. A recent heartbeat alone proves nothing: this replica
 * may lack entries, and a new leader may not know yet what was chosen before it. So a heartbeat counts only once its
 * sender knows that. When this replica has the chosen prefix that it reports, its state is at least as recent as the
 * heartbeat.
 */
final class StateAge {
    private long toldSlot;
    private long toldNanos;
    private boolean isWaiting;
    private long nextSlot;
    private long nextNanos;
    private boolean isKnown;
    private long knownNanos;

    /** The clock stood still for an unknown time, so the age is unknown. */
    void distrustClock() {
        isKnown = false;
        isWaiting = false;
    }

    /** At {@code nanos}, no slot after {@code slot} was known to be chosen. */
    void told(long slot, long nanos, long chosenSlot) {
        if (isKnown && nanos - knownNanos < 0) {
            // Older than what is known already: the sender is a leader that is no longer certain to lead.
            return;
        }
        nextSlot = slot;
        nextNanos = nanos;
        if (!isWaiting || slot <= toldSlot) {
            // A lower target replaces the current one, because it is reached sooner.
            next();
        }
        chosen(chosenSlot);
    }

    private void next() {
        isWaiting = true;
        toldSlot = nextSlot;
        toldNanos = nextNanos;
    }

    /** Every slot up to {@code chosenSlot} is chosen and known to this replica. */
    void chosen(long chosenSlot) {
        if (isWaiting && chosenSlot >= toldSlot) {
            // Take the newest report as the next target only now. A replica that is always slightly behind would never
            // reach a target that keeps moving.
            boolean isNewest = toldNanos == nextNanos && toldSlot == nextSlot;
            knownNanos = toldNanos;
            isKnown = true;
            isWaiting = false;
            if (!isNewest) {
                next();
                chosen(chosenSlot);
            }
        }
    }

    /** Upper bound for the age in milliseconds, -1 if unknown. */
    long ageMs(long nowNanos) {
        return isKnown ? Math.max(0, (nowNanos - knownNanos) / 1_000_000) : -1;
    }
}
