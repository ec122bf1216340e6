package io.lockservice.client.election;

import io.lockservice.api.Request;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.protocol.Checked;
import io.lockservice.client.time.Lease;

/**
 * How a program takes part in an election.
 *
 * @param session options of the sessions that the election opens
 * @param note text that others see while this program leads, such as its address; up to 256 characters
 * @param stopMarginMs how long before the end of the lease the leader has to stop. 0 selects the default: a sixth of the lease or 1 s,
 *     whichever is shorter
 */
public record ElectionOptions(SessionOptions session, String note, long stopMarginMs) {
    /** Checks the values. */
    public ElectionOptions {
        Checked.text("a note", note, Request.Acquire.MAX_NOTE_CHARS);
        if (stopMarginMs < 0 || stopMarginMs > session.leaseMs() / 2) {
            throw new IllegalArgumentException("stopMarginMs must be 0 to half of leaseMs, not " + stopMarginMs);
        }
    }

    /** The default options with this client name. */
    public static ElectionOptions named(String clientName) {
        return new ElectionOptions(SessionOptions.named(clientName), "", 0);
    }

    /**
     * The default options for a program without a client name. The name of the election is used instead, or its last
     * 128 characters if it is longer.
     */
    public static ElectionOptions unnamed(String election) {
        return new ElectionOptions(SessionOptions.describedBy(election), "", 0);
    }

    /** Returns a copy with other session options. */
    public ElectionOptions withSession(SessionOptions value) {
        return new ElectionOptions(value, note, stopMarginMs);
    }

    /** Returns a copy with a note that others see while this program leads. */
    public ElectionOptions withNote(String value) {
        return new ElectionOptions(session, value, stopMarginMs);
    }

    /** Returns a copy with another {@link #stopMarginMs}: how long before the end of the lease the leader has to stop. */
    public ElectionOptions withStopMarginMs(long value) {
        return new ElectionOptions(session, note, value);
    }

    long effectiveStopMarginMs(long leaseMs) {
        return stopMarginMs > 0 ? Math.min(stopMarginMs, leaseMs / 2) : Lease.stopMarginMs(leaseMs);
    }
}
