package io.lockservice.cell.history;

import io.lockservice.api.Name;
import io.lockservice.api.event.EventPosition;
import io.lockservice.cell.table.Table;
import io.lockservice.cell.table.Totals;
import io.lockservice.check.Check;
import io.lockservice.request.NameRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * All earlier versions, by name, by age and by owner. The versions of a name follow each other without a gap, and the last one was replaced by
 * what the name holds now. This table gives way to all others, so it charges nobody for its heap.
 */
public final class PastVersions implements Table {
    /** Only looked up, never iterated. */
    private final Map<Name, List<PastVersion>> byName = new HashMap<>();

    private final TreeSet<Name> names = new TreeSet<>();
    private final TreeMap<EventPosition, PastVersion> byAge = new TreeMap<>();
    private final Map<String, Account> accounts = new HashMap<>();
    private final TreeSet<Account> bySize = new TreeSet<>(
            Comparator.<Account>comparingLong(each -> each.heapBytes).thenComparing(each -> each.owner));

    /** By {@link Totals#directory}. Only looked up, never iterated. */
    private final Map<String, Long> directories = new HashMap<>();

    private final HistoryScope scope;
    private long sum;
    private long heapBytes;
    private long contentBytes;

    private static final class Account {
        private final String owner;
        private final TreeSet<EventPosition> positions = new TreeSet<>();
        private long heapBytes;
        private long contentBytes;

        Account(String owner) {
            this.owner = owner;
        }
    }

    PastVersions(HistoryScope scope) {
        this.scope = scope;
    }

    /** Adds a version that was replaced after all others. */
    public void add(PastVersion past) {
        Check.that(byAge.isEmpty() || byAge.lastKey().compareTo(past.position()) < 0, "versions come in order");
        byName.computeIfAbsent(past.name(), _ -> new ArrayList<>(1)).add(past);
        names.add(past.name());
        scope.add(past.name());
        byAge.put(past.position(), past);
        count(past, 1);
    }

    /** Replaces the newest version of a name by one with the same position. */
    void replaceNewest(PastVersion past) {
        List<PastVersion> all = Check.present(byName.get(past.name()), "the name has versions");
        count(all.set(all.size() - 1, past), -1);
        byAge.put(past.position(), past);
        count(past, 1);
    }

    /** The versions that one revision has replaced. This is a view. */
    public NavigableMap<EventPosition, PastVersion> replacedIn(long revision) {
        return byAge().subMap(new EventPosition(revision, 1), true, EventPosition.after(revision), true);
    }

    /** Removes the {@code count} oldest versions of a name. */
    void drop(Name name, int count) {
        List<PastVersion> all = Check.present(byName.get(name), "only a name with versions loses some");
        List<PastVersion> oldest = all.subList(0, count);
        for (PastVersion past : oldest) {
            byAge.remove(past.position());
            count(past, -1);
        }
        oldest.clear();
        if (all.isEmpty()) {
            byName.remove(name);
            names.remove(name);
        }
    }

    private void count(PastVersion past, int sign) {
        long heap = sign * past.heapBytes();
        long length = (long) sign * past.version().content().length();
        sum += sign * past.hash();
        heapBytes += heap;
        contentBytes += length;
        if (length != 0) {
            directories.merge(
                    Totals.directory(past.name()), length, (had, more) -> had + more == 0 ? null : had + more);
        }
        Account account = accounts.computeIfAbsent(past.owner(), Account::new);
        bySize.remove(account);
        account.heapBytes += heap;
        account.contentBytes += length;
        if (sign > 0) {
            account.positions.add(past.position());
        } else {
            account.positions.remove(past.position());
        }
        if (account.positions.isEmpty()) {
            accounts.remove(account.owner);
        } else {
            bySize.add(account);
        }
    }

    /** The versions of a name, the oldest first. This is a view. */
    public List<PastVersion> of(Name name) {
        List<PastVersion> all = byName.get(name);
        return all == null ? List.of() : Collections.unmodifiableList(all);
    }

    /** How many older versions the name of {@code past} has. */
    public int indexOf(PastVersion past) {
        return Collections.binarySearch(of(past.name()), past, Comparator.comparing(PastVersion::position));
    }

    /** The names below {@code top} that have versions. This is a view. */
    public NavigableSet<Name> namesBelow(Name top) {
        return Collections.unmodifiableNavigableSet(NameRange.below(top).within(names));
    }

    /** All versions, the oldest first. This is a view. */
    public NavigableMap<EventPosition, PastVersion> byAge() {
        return Collections.unmodifiableNavigableMap(byAge);
    }

    /** The position for the next version that {@code revision} replaces. */
    EventPosition next(long revision) {
        boolean isFirst = byAge.isEmpty() || byAge.lastKey().revision() < revision;
        return new EventPosition(revision, isFirst ? 1 : byAge.lastKey().index() + 1);
    }

    /** The oldest version of the owner that has most, or null if there are no versions. */
    @Nullable
    PastVersion oldestOfLargestOwner() {
        return bySize.isEmpty() ? null : byAge.get(bySize.last().positions.first());
    }

    public int size() {
        return byAge.size();
    }

    /** The length of all contents. */
    public long contentBytes() {
        return contentBytes;
    }

    /** The length of the contents in the {@link Totals#directory} of {@code name}. */
    public long contentBytesAround(Name name) {
        return directories.getOrDefault(Totals.directory(name), 0L);
    }

    /** The length of the contents that {@code owner} pays for. */
    public long contentBytesOf(String owner) {
        Account account = accounts.get(owner);
        return account == null ? 0 : account.contentBytes;
    }

    /** The heap of the versions that {@code owner} pays for. */
    public long keptBytesOf(String owner) {
        Account account = accounts.get(owner);
        return account == null ? 0 : account.heapBytes;
    }

    /** Each {@link PastVersion#owner}, in no order. */
    public Set<String> owners() {
        return Collections.unmodifiableSet(accounts.keySet());
    }

    @Override
    public long sum() {
        return sum;
    }

    @Override
    public long recomputedSum() {
        return byAge.values().stream().mapToLong(PastVersion::recomputedHash).sum();
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }
}
