package io.lockservice.api.history;

/**
 * A moment in the past of a cell: just after a revision, or after all changes of a millisecond.
 *
 * @param isTime whether {@code value} is a time in milliseconds since 1970. Otherwise it is a revision
 */
public record Moment(boolean isTime, long value) {
    /** The moment after this revision. */
    public static Moment ofRevision(long revision) {
        return new Moment(false, revision);
    }

    /** Returns the moment just after all changes made up to and including the time {@code ms}, in milliseconds since 1970. */
    public static Moment ofTime(long ms) {
        return new Moment(true, ms);
    }
}
