package io.lockservice.cell.table;

import io.lockservice.wire.Hash64;

/**
 * The counters of the cell.
 *
 * @param revision grows with every change that clients can see
 * @param epoch grows with every new leader
 * @param lastToken token of the last lock grant
 * @param lastTicket ticket of the last queue entry
 * @param leasesStretched whether leases may be longer than the sessions asked for
 * @param timeMs the latest time that a leader has written into the log, in milliseconds since 1970; 0 if none has
 */
public record Counters(
        long revision, long epoch, long lastToken, long lastTicket, boolean leasesStretched, long timeMs) {
    /** A hash of all fields. Without a time it is that of earlier versions. */
    public long hash() {
        Hash64 hash = new Hash64()
                .add(revision)
                .add(epoch)
                .add(lastToken)
                .add(lastTicket)
                .add(leasesStretched ? 1 : 0);
        return (timeMs == 0 ? hash : hash.add(timeMs)).value();
    }
}
