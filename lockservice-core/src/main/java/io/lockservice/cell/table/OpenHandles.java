package io.lockservice.cell.table;

import io.lockservice.api.HandleId;
import io.lockservice.api.HandleMode;
import io.lockservice.api.Name;
import io.lockservice.api.SessionOwner;
import io.lockservice.api.event.Event;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The handles of all living sessions. */
public final class OpenHandles implements Table {
    private static final Comparator<HandleId> BY_SESSION =
            Comparator.comparing(HandleId::session).thenComparing(HandleId::checkDigits);

    private final TreeMap<String, TreeMap<String, Handle>> bySession = new TreeMap<>();

    /** By node name, then by id. Only looked up by name, never iterated over all names. */
    private final Map<Name, TreeMap<String, Handle>> byName = new HashMap<>();

    /** The handles that ask for a type of event of a name, ordered by session. Only looked up. */
    private final Map<Watched, TreeMap<HandleId, Handle>> watchers = new HashMap<>();

    /** By session: how many handles it has for each name. Only looked up. */
    private final Map<String, TreeMap<Name, Integer>> names = new HashMap<>();

    private int size;
    private long sum;
    private long heapBytes;
    private final OwnerBytes charged = new OwnerBytes();

    private record Watched(Name name, Event.Type type) {}

    public @Nullable Handle find(HandleId id) {
        TreeMap<String, Handle> own = bySession.get(id.session());
        return own == null ? null : own.get(id.checkDigits());
    }

    /** Adds a handle that is not open yet. */
    public void add(Handle handle) {
        bySession
                .computeIfAbsent(handle.id().session(), _ -> new TreeMap<>())
                .put(handle.id().checkDigits(), handle);
        byName.computeIfAbsent(handle.name(), _ -> new TreeMap<>())
                .put(handle.id().toString(), handle);
        names.computeIfAbsent(handle.id().session(), _ -> new TreeMap<>()).merge(handle.name(), 1, Integer::sum);
        size++;
        for (Event.Type type : handle.events()) {
            watchers.computeIfAbsent(new Watched(handle.name(), type), _ -> new TreeMap<>(BY_SESSION))
                    .put(handle.id(), handle);
        }
        sum += handle.hash();
        charge(handle, handle.heapBytes());
    }

    /** Removes an open handle. */
    public void remove(Handle handle) {
        removeFrom(bySession, handle.id().session(), handle.id().checkDigits());
        removeFrom(byName, handle.name(), handle.id().toString());
        names.computeIfPresent(handle.id().session(), (_, counts) -> {
            counts.computeIfPresent(handle.name(), (_, count) -> count == 1 ? null : count - 1);
            return counts.isEmpty() ? null : counts;
        });
        size--;
        handle.events().forEach(type -> removeFrom(watchers, new Watched(handle.name(), type), handle.id()));
        sum -= handle.hash();
        charge(handle, -handle.heapBytes());
    }

    private void charge(Handle handle, long bytes) {
        heapBytes += bytes;
        charged.add(SessionOwner.of(handle.id().session()), bytes);
    }

    private static <K, I> void removeFrom(Map<K, ? extends Map<I, Handle>> index, K key, I id) {
        Map<I, Handle> handles = index.get(key);
        if (handles != null && handles.remove(id) != null && handles.isEmpty()) {
            index.remove(key);
        }
    }

    /** A session's handles. */
    public List<Handle> of(String session) {
        return of(session, Integer.MAX_VALUE);
    }

    /** The first of a session's handles. */
    public List<Handle> of(String session, int limit) {
        TreeMap<String, Handle> own = bySession.get(session);
        return own == null ? List.of() : own.values().stream().limit(limit).toList();
    }

    /** A session's handles by their check digits. Callers must not change the map. */
    public NavigableMap<String, Handle> byDigits(String session) {
        TreeMap<String, Handle> own = bySession.get(session);
        return own == null ? new TreeMap<>() : own;
    }

    /** The names that a session has open. Callers must not change the set. */
    public NavigableSet<Name> namesOf(String session) {
        TreeMap<Name, Integer> counts = names.get(session);
        return counts == null ? new TreeSet<>() : counts.navigableKeySet();
    }

    /** The number of all handles. */
    public int size() {
        return size;
    }

    /** The number of a session's handles. */
    public int countOf(String session) {
        TreeMap<String, Handle> own = bySession.get(session);
        return own == null ? 0 : own.size();
    }

    /** Whether any session has this instance of the node open. */
    public boolean isOpen(Node node) {
        return at(node.name()).stream().anyMatch(handle -> handle.instance() == node.instance());
    }

    /** Whether the session has a handle that was opened for this lock. */
    public boolean mayLock(String session, @Nullable Node node) {
        TreeMap<String, Handle> all = node == null ? null : byName.get(node.name());
        // An id is the session, a dot and digits. The slash comes after the dot.
        return node != null
                && all != null
                && all.subMap(session + ".", session + "/").values().stream()
                        .anyMatch(handle -> handle.id().session().equals(session)
                                && handle.isForLockOf(node)
                                && handle.modes().contains(HandleMode.LOCK));
    }

    /** The handles of all nodes that have or had this name, ordered by id. */
    public Collection<Handle> at(Name name) {
        TreeMap<String, Handle> handles = byName.get(name);
        return handles == null ? List.of() : Collections.unmodifiableCollection(handles.values());
    }

    /** Whether any handle asks for events. */
    public boolean isAnyWatching() {
        return !watchers.isEmpty();
    }

    /** The handles that ask for these events of a name, ordered by session, from the first session after {@code after}. */
    public Iterable<Handle> watching(Name name, Event.Type type, String after) {
        TreeMap<HandleId, Handle> all = watchers.get(new Watched(name, type));
        return all == null
                ? List.of()
                : all.tailMap(new HandleId(after + Character.MIN_VALUE, "")).values();
    }

    /** The number of handles that ask for these events of a name. */
    public int countWatching(Name name, Event.Type type) {
        TreeMap<HandleId, Handle> all = watchers.get(new Watched(name, type));
        return all == null ? 0 : all.size();
    }

    /** All handles, ordered by session. */
    public List<Handle> all() {
        List<Handle> all = new ArrayList<>(size);
        bySession.values().forEach(own -> own.forEach((_, handle) -> all.add(handle)));
        return all;
    }

    @Override
    public long sum() {
        return sum;
    }

    @Override
    public long heapBytesOf(String owner) {
        return charged.of(owner);
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }

    @Override
    public long recomputedSum() {
        return all().stream().mapToLong(Handle::hash).sum();
    }
}
