package io.lockservice.cell.table;

import io.lockservice.api.SessionOwner;
import io.lockservice.check.Check;
import io.lockservice.request.ImplicitSession;
import io.lockservice.wire.Hash64;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The living sessions, ordered by id, and what each of them has, which is derived from the nodes. */
public final class LivingSessions implements Table {
    private final TreeMap<String, Session> sessions = new TreeMap<>();
    private long sum;
    private long heapBytes;
    private final OwnerBytes charged = new OwnerBytes();
    private int caching;
    /** Every call in a session looks it up, and a hash table is faster than the tree. Never iterated. */
    private final Map<String, Living> byId = new HashMap<>();
    /** The number of sessions by {@link SessionOwner}. Its order has no effect on the state. */
    private final Map<String, Integer> owners = new HashMap<>();

    private final EndedSessions ended = new EndedSessions();

    private record Living(Session session, SessionResources resources) {}

    @Nullable
    public Session find(String id) {
        Living living = byId.get(id);
        return living == null ? null : living.session();
    }

    /** The living session that a request to open {@code id} gets: that one, or an {@link ImplicitSession} with the same key. */
    public @Nullable Session joinedBy(String id) {
        if (!ImplicitSession.is(id)) {
            return find(id);
        }
        String prefix = ImplicitSession.prefixOf(id);
        for (Session each :
                sessions.subMap(prefix, prefix + Character.MAX_VALUE).values()) {
            if (SessionOwner.isSame(each.id(), id)) {
                return each;
            }
        }
        return null;
    }

    public boolean isAlive(String id) {
        return byId.containsKey(id);
    }

    /** The sessions that have ended and still have something. */
    public EndedSessions ended() {
        return ended;
    }

    /** Ends a living session, but lets it keep what it has. */
    public void endLater(String id, boolean expired) {
        Session session = Check.present(sessions.get(id), "only a living session ends");
        ended.add(new EndedSessions.Ended(session, expired, remove(id)));
    }

    /** What a session has. If it is neither alive nor {@link #ended}, the sets are empty, and changes to them have no effect. */
    public SessionResources of(String id) {
        Living living = byId.get(id);
        if (living != null) {
            return living.resources();
        }
        EndedSessions.Ended over = ended.find(id);
        return over == null ? SessionResources.none() : over.left();
    }

    /** The client name of a session that is alive or {@link #ended}. */
    public String clientOf(String id) {
        EndedSessions.Ended over = ended.find(id);
        return Check.present(over == null ? find(id) : over.session(), "a session that must be alive is not")
                .client();
    }

    /** Same as {@link #clientOf}, but empty for any other session. */
    public String clientIfKnown(String id) {
        return isAlive(id) || ended.find(id) != null ? clientOf(id) : "";
    }

    /** Adds or replaces a session. */
    public void put(Session session) {
        Session before = sessions.put(session.id(), session);
        sum += hash(session) - (before == null ? 0 : hash(before));
        charge(session, session.heapBytes() - (before == null ? 0 : before.heapBytes()));
        caching += (session.caches() ? 1 : 0) - (before != null && before.caches() ? 1 : 0);
        byId.put(session.id(), new Living(session, before == null ? SessionResources.none() : of(session.id())));
        if (before == null) {
            owners.merge(SessionOwner.of(session.id()), 1, Integer::sum);
        }
    }

    private void charge(Session session, long bytes) {
        heapBytes += bytes;
        charged.add(SessionOwner.of(session.id()), bytes);
    }

    /** Removes a session and returns what it had. */
    public SessionResources remove(String id) {
        Session gone = sessions.remove(id);
        sum -= gone == null ? 0 : hash(gone);
        if (gone != null) {
            charge(gone, -gone.heapBytes());
            owners.computeIfPresent(SessionOwner.of(id), (_, count) -> count == 1 ? null : count - 1);
        }
        caching -= gone != null && gone.caches() ? 1 : 0;
        Living had = byId.remove(id);
        return had == null ? SessionResources.none() : had.resources();
    }

    public Collection<Session> all() {
        return Collections.unmodifiableCollection(sessions.values());
    }

    /** The number of sessions of an owner, see {@link SessionOwner#of}. */
    public int countOf(String owner) {
        return owners.getOrDefault(owner, 0);
    }

    /** The owners that have sessions. */
    public Set<String> owners() {
        return Collections.unmodifiableSet(owners.keySet());
    }

    public NavigableMap<String, Session> after(String id) {
        return sessions.tailMap(id, false);
    }

    public int size() {
        return sessions.size();
    }

    @Override
    public long heapBytesOf(String owner) {
        return charged.of(owner);
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }

    /** Whether any session may cache what it reads. */
    public boolean isAnyCaching() {
        return caching > 0;
    }

    /** Whether any session belongs to a known principal. */
    public boolean isAnyOwned() {
        return countOf(SessionOwner.ANONYMOUS) < sessions.size();
    }

    @Override
    public long sum() {
        return sum;
    }

    @Override
    public long recomputedSum() {
        return sessions.values().stream().mapToLong(LivingSessions::hash).sum();
    }

    static long hash(Session session) {
        Hash64 hash = new Hash64().add(session.id()).add(session.client());
        hash.add(session.leaseMs())
                .add(session.closeAfterMs())
                .add(session.caches() ? 1 : 0)
                .add(session.metadata().size());
        session.metadata().forEach((key, value) -> hash.add(key).add(value));
        // Earlier versions have no note, no turn and no principal, and must get the same hash.
        if (session.leaseLeftMs() != 0) {
            // Negative, so that it cannot pass for a turn.
            hash.add(-session.leaseLeftMs());
        }
        if (session.turn() != 0) {
            hash.add(session.turn());
        }
        return (session.principal().isEmpty() ? hash : hash.add(session.principal())).value();
    }
}
