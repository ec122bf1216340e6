package io.lockservice.api.event;

import io.lockservice.api.InvalidSequencer;

/**
 * An event for one session, sent with its keep-alives until the session acknowledges it (Burrows, section 2.5).
 *
 * @param seq sequence number within the session, from 1; an event that a later one has replaced leaves a gap
 * @param notice what happened
 */
public record SessionEvent(long seq, Notice notice) {
    /** What a session is notified of. */
    public sealed interface Notice {}

    /**
     * A cell event for this session. Either one of the session's handles has subscribed to it, or it reports the grant of a lock that the
     * session requested with {@code keepPlace}.
     */
    public record Happened(Event event) implements Notice {}

    /**
     * The session lost a lock that it held, or lost a place in a lock's queue that it had requested with {@code keepPlace}.
     *
     * @param name the lock's node
     * @param token the grant's token, or 0 for a queue entry
     * @param reason why
     */
    public record LockLost(String name, long token, InvalidSequencer reason) implements Notice {}

    /** The cell has a new leader. Only the newest of these events is kept. */
    public record LeaderChanged(long epoch) implements Notice {}

    /** The node is about to change. The session must drop everything it has cached about it. */
    public record Invalidate(String name) implements Notice {}

    /**
     * Too many events were unacknowledged, so the oldest {@code count} were dropped. The session has to read the
     * current state.
     */
    public record Dropped(long count) implements Notice {}
}
