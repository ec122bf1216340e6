package io.lockservice.leader;

import io.lockservice.api.event.EventPosition;
import io.lockservice.cell.history.PastVersion;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** What the history has to lose for one limit, in one round of the {@link HistoryTrimmer}. The owner with most loses its oldest version first. */
final class HistoryExcess {
    private final ToLongFunction<PastVersion> size;

    /** Only looked up, never iterated. */
    private final Map<String, Owner> owners = new HashMap<>();

    private final TreeSet<Owner> bySize =
            new TreeSet<>(Comparator.<Owner>comparingLong(each -> each.bytes).thenComparing(each -> each.name));
    private long bytes;

    private static final class Owner {
        private final String name;
        private final TreeMap<EventPosition, PastVersion> versions = new TreeMap<>();
        private long bytes;

        Owner(String name) {
            this.name = name;
        }
    }

    /** A limit that is exceeded by {@code bytes}, if they are positive. It counts {@code size} for each version. */
    HistoryExcess(long bytes, ToLongFunction<PastVersion> size) {
        this.bytes = bytes;
        this.size = size;
    }

    /** Notes a version that could go. One that frees nothing stays, because it may tell that a file was created. */
    void offer(PastVersion past) {
        if (bytes > 0 && size.applyAsLong(past) > 0) {
            Owner owner = owners.computeIfAbsent(past.owner(), Owner::new);
            owner.versions.put(past.position(), past);
            count(owner, size.applyAsLong(past));
        }
    }

    /** A version goes, for this limit or for another reason. */
    void dropped(PastVersion past) {
        bytes -= size.applyAsLong(past);
        Owner owner = owners.get(past.owner());
        if (owner != null && owner.versions.remove(past.position()) != null) {
            count(owner, -size.applyAsLong(past));
        }
    }

    private void count(Owner owner, long more) {
        bySize.remove(owner);
        owner.bytes += more;
        if (!owner.versions.isEmpty()) {
            bySize.add(owner);
        }
    }

    /** The next version that has to go, or null if none has. */
    @Nullable
    PastVersion next() {
        return bytes <= 0 || bySize.isEmpty()
                ? null
                : bySize.last().versions.firstEntry().getValue();
    }
}
