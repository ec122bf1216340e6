package io.lockservice.api.event;

/**
 * A position in the order of a cell's events: after event {@code index} of a revision.
 *
 * @param revision the revision
 * @param index from 1; 0 is before all events of the revision, {@link Integer#MAX_VALUE} after them
 */
public record EventPosition(long revision, int index) implements Comparable<EventPosition> {
    /** The position before the first event of a new cell. */
    public static final EventPosition START = new EventPosition(0, Integer.MAX_VALUE);

    /** Returns the position after all events of a revision. */
    public static EventPosition after(long revision) {
        return new EventPosition(revision, Integer.MAX_VALUE);
    }

    /** Returns the position after all events of this position's revision. */
    public EventPosition wholeRevision() {
        return after(revision);
    }

    /** Whether {@code event} comes before this position. */
    public boolean isAtOrBehind(Event event) {
        return event.revision() < revision || (event.revision() == revision && event.index() <= index);
    }

    @Override
    public int compareTo(EventPosition other) {
        return revision == other.revision
                ? Integer.compare(index, other.index)
                : Long.compare(revision, other.revision);
    }
}
