package io.lockservice.cell.table;

import io.lockservice.wire.Hash64;
import java.util.Collection;
import java.util.Collections;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The sessions that have ended with more than one command can take from them, ordered by id. */
public final class EndedSessions implements Table {
    private final TreeMap<String, Ended> sessions = new TreeMap<>();
    private long sum;
    private long heapBytes;

    /**
     * A session that has ended.
     *
     * @param expired whether its locks get their lock-delay
     * @param left what it still has
     */
    public record Ended(Session session, boolean expired, SessionResources left) {}

    public @Nullable Ended find(String id) {
        return sessions.get(id);
    }

    void add(Ended ended) {
        sessions.put(ended.session().id(), ended);
        sum += hash(ended);
        heapBytes += ended.session().heapBytes();
    }

    /** Forgets a session that has nothing left. */
    public void remove(Ended ended) {
        sessions.remove(ended.session().id());
        sum -= hash(ended);
        heapBytes -= ended.session().heapBytes();
    }

    public Collection<Ended> all() {
        return Collections.unmodifiableCollection(sessions.values());
    }

    public int size() {
        return sessions.size();
    }

    @Override
    public long sum() {
        return sum;
    }

    @Override
    public long recomputedSum() {
        return sessions.values().stream().mapToLong(EndedSessions::hash).sum();
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }

    private static long hash(Ended ended) {
        return new Hash64()
                .add(ended.expired() ? "expired" : "closed")
                .add(LivingSessions.hash(ended.session()))
                .value();
    }
}
