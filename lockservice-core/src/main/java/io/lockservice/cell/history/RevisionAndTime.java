package io.lockservice.cell.history;

import io.lockservice.api.history.Moment;

/** When a change happened: its revision, and its time in milliseconds since 1970, or 0 if that is unknown. */
public record RevisionAndTime(long revision, long timeMs) {
    /** Before all changes. */
    public static final RevisionAndTime START = new RevisionAndTime(0, 0);

    /** After all moments. */
    static final RevisionAndTime NEVER = new RevisionAndTime(Long.MAX_VALUE, Long.MAX_VALUE);

    /** Whether the change had not happened yet at {@code moment}. */
    public boolean isAfter(Moment moment) {
        return (moment.isTime() ? timeMs : revision) > moment.value();
    }

    /** Takes each field by itself, because a restore raises the revisions of nodes but not their times. */
    RevisionAndTime min(RevisionAndTime other) {
        return new RevisionAndTime(Math.min(revision, other.revision), Math.min(timeMs, other.timeMs));
    }

    RevisionAndTime max(RevisionAndTime other) {
        return new RevisionAndTime(Math.max(revision, other.revision), Math.max(timeMs, other.timeMs));
    }
}
