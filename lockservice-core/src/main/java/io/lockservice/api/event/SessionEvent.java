package io.lockservice.api.event;

import io.lockservice.api.InvalidSequencer;

/**
 * An event for one session. The cell repeats it in keep-alive replies until the session acknowledges it (Burrows, section 2.5).
 *
 * @param seq the sequence number within the session, from 1. There can be gaps, because a newer event can replace an older one
 * @param notice what happened
 */
public record SessionEvent(long seq, Notice notice) {
    /** What a session is notified of. */
    public sealed interface Notice {}

    /**
     * A cell event that is delivered to this session. A session receives:
     *
     * <ul>
     *   <li>the events that its handles subscribe to;
     *   <li>the grant of any lock that it requested with {@code keepPlace}, the option that keeps a request queued after its wait times
     *       out.
     * </ul>
     */
    public record Happened(Event event) implements Notice {}

    /**
     * The session lost a lock that it held, or its place in a lock's queue. A lost place is reported only for a request with
     * {@code keepPlace}, the option that keeps a request queued after its wait ends.
     *
     * @param name the lock's node
     * @param token the grant's token, or 0 for a queue entry
     * @param reason why the lock or place was lost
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
