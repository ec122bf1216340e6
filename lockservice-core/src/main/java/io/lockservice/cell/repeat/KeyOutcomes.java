package io.lockservice.cell.repeat;

import io.lockservice.api.SessionOwner;
import io.lockservice.cell.table.Table;
import io.lockservice.check.Check;
import io.lockservice.wire.Hash64;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Outcomes by idempotency key. A key belongs to a session or, outside a session, to a principal. It is forgotten with its session,
 * when it is old enough, or when its client says so.
 *
 * <p>Otherwise a key stays for minutes, so a busy cell may have millions. Each scope therefore has a table of its
 * own: the tables are smaller, and the keys share the name of their scope.
 */
public final class KeyOutcomes implements Table {
    /** Only looked up, and iterated where the order does not matter. */
    private final Map<Scope, OfScope> tables = new HashMap<>();

    /** By {@link Scope#owner}. Has only owners with keys. */
    private final Map<String, Sums> owners = new HashMap<>();

    private final Consumer<Outcome> forgotten;
    private final Sums all = new Sums();
    private final DeferredHashes<Kept> hashes = new DeferredHashes<>(this::countHash);
    private long lastOrder;
    private long newestStoredAt;

    /**
     * Who a key belongs to.
     *
     * @param name the session or, if there is none, the principal
     */
    public record Scope(boolean inSession, String name) {
        /** The scope of a call. */
        public static Scope of(@Nullable String session, String principal) {
            return session == null ? new Scope(false, principal) : new Scope(true, session);
        }

        /** Whose share of the heap the keys take: a {@link SessionOwner} or, in an anonymous session, that session. */
        public String owner() {
            String owner = inSession ? SessionOwner.of(name) : SessionOwner.endFor(name);
            return inSession && owner.isEmpty() ? name : owner;
        }

        /**
         * Replaces the record's generated method, as {@link #hashCode} does. Most writes call both, and the generated methods
         * are slow until the JIT compiler has optimised them.
         */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Scope that && inSession == that.inSession && name.equals(that.name);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }
    }

    /** A key with its outcome. What its methods return never changes. */
    public static final class Kept extends DeferredHashes.Entry {
        private final Scope scope;
        private final String key;
        private final long fingerprint;
        private final long storedAt;
        private final Outcome outcome;

        /** Grows with each key of any scope. Not replicated: only the order that it gives is. */
        private final long order;

        private Kept(Scope scope, String key, long fingerprint, long storedAt, Outcome outcome, long order) {
            this.scope = scope;
            this.key = key;
            this.fingerprint = fingerprint;
            this.storedAt = storedAt;
            this.outcome = outcome;
            this.order = order;
        }

        public Scope scope() {
            return scope;
        }

        public String key() {
            return key;
        }

        /** The hash of the request that had this outcome. */
        public long fingerprint() {
            return fingerprint;
        }

        /** The revision that stored the outcome, or the next revision if the command had none. */
        public long storedAt() {
            return storedAt;
        }

        public Outcome outcome() {
            return outcome;
        }

        private long hash() {
            return hashWith(outcome.hash());
        }

        private boolean isLarge() {
            return outcome.heapBytes() > Outcome.LARGE_BYTES;
        }

        private int heapBytes() {
            return 145 + key.length() + outcome.heapBytes();
        }

        private long hashWith(long ofOutcome) {
            Hash64 all = new Hash64().add(scope.inSession() ? 1 : 0).add(scope.name());
            return all.add(key).add(fingerprint).add(storedAt).add(ofOutcome).value();
        }
    }

    /** Sums over some keys. */
    private static final class Sums {
        private int count;
        private long hash;
        private long wording;
        private long heapBytes;
        private long largeBytes;

        void addSize(Kept kept, int sign) {
            long bytes = (long) sign * kept.heapBytes();
            count += sign;
            heapBytes += bytes;
            largeBytes += kept.isLarge() ? bytes : 0;
        }

        void addHash(long ofKey, long ofWording) {
            hash += ofKey;
            wording += ofWording;
        }

        void subtract(Sums other) {
            count -= other.count;
            hash -= other.hash;
            wording -= other.wording;
            heapBytes -= other.heapBytes;
            largeBytes -= other.largeBytes;
        }
    }

    /** The keys of one scope. Never empty. Starts small, because there may be very many sessions with a single key. */
    private static final class OfScope {
        private final Scope scope;
        private final Sums owner;
        private final Sums own = new Sums();

        /** The keys whose outcomes refer to waits. Iterated where the order does not matter. */
        private Set<Kept> open = Set.of();

        private final Map<String, Kept> byKey = new HashMap<>(2);

        /**
         * In the order of storing, which is also the order of {@link Kept#storedAt}. May still have keys that are no longer in
         * {@link #byKey}: it is cheaper to remove many at once. A linked map would take much longer to {@linkplain #copy copy}.
         */
        private final ArrayDeque<Kept> inOrder = new ArrayDeque<>(1);

        OfScope(Scope scope, Sums owner) {
            this.scope = scope;
            this.owner = owner;
        }

        void addOpen(Kept kept) {
            if (open.isEmpty()) {
                open = new HashSet<>(2);
            }
            open.add(kept);
        }

        void tidy() {
            if (inOrder.size() > byKey.size()) {
                inOrder.removeIf(kept -> byKey.get(kept.key) != kept);
            }
        }
    }

    /** {@code forgotten} is called for every {@link Outcome.Open} that is dropped, in no particular order. */
    public KeyOutcomes(Consumer<Outcome> forgotten) {
        this.forgotten = forgotten;
    }

    /** The outcome for a key, or null if it is not known. */
    public @Nullable Kept find(Scope scope, String key) {
        OfScope table = tables.get(scope);
        return table == null ? null : table.byKey.get(key);
    }

    /** Stores the outcome for a new key. See {@link Kept} for the arguments. */
    public void put(Scope scope, String key, long fingerprint, long storedAt, Outcome outcome) {
        OfScope table = tables.computeIfAbsent(
                scope, _ -> new OfScope(scope, owners.computeIfAbsent(scope.owner(), _ -> new Sums())));
        Kept kept = new Kept(table.scope, key, fingerprint, storedAt, outcome, ++lastOrder);
        table.byKey.put(key, kept);
        table.inOrder.add(kept);
        if (outcome instanceof Outcome.Open) {
            table.addOpen(kept);
        }
        countSize(table, kept, 1);
        hashes.add(kept, kept.isLarge());
        newestStoredAt = Math.max(newestStoredAt, storedAt);
    }

    /** Forgets one key, if it is known. */
    public void forget(Scope scope, String key) {
        OfScope table = tables.get(scope);
        Kept kept = table == null ? null : table.byKey.remove(key);
        if (table == null || kept == null) {
            return;
        }
        forget(table, kept);
        if (table.byKey.isEmpty()) {
            tables.remove(scope);
        } else if (table.inOrder.getFirst() == kept) {
            table.inOrder.remove();
        } else if (table.inOrder.size() > 2 * table.byKey.size()) {
            table.tidy();
        }
    }

    /** Forgets the keys of a session that ended. It may have millions, so this does not visit each. */
    public void forgetSession(String session) {
        hashes.finish();
        OfScope table = tables.remove(new Scope(true, session));
        if (table != null) {
            table.open.forEach(kept -> forgotten.accept(kept.outcome));
            all.subtract(table.own);
            table.owner.subtract(table.own);
            removeOwnerIfUnused(table);
        }
    }

    /** Forgets all keys that were stored up to {@code throughRevision}. */
    public void retire(long throughRevision) {
        for (OfScope table : tables.values()) {
            while (!table.inOrder.isEmpty() && table.inOrder.getFirst().storedAt <= throughRevision) {
                Kept oldest = table.inOrder.remove();
                if (table.byKey.remove(oldest.key, oldest)) {
                    forget(table, oldest);
                }
            }
        }
        tables.values().removeIf(table -> table.byKey.isEmpty());
    }

    private void forget(OfScope table, Kept kept) {
        countSize(table, kept, -1);
        hashes.remove(kept);
        if (kept.outcome instanceof Outcome.Open) {
            table.open.remove(kept);
            forgotten.accept(kept.outcome);
        }
    }

    private void countHash(Kept kept, int sign) {
        OfScope table = Check.present(tables.get(kept.scope), "a key has the table of its scope");
        long hash = kept.hash();
        long meaning = kept.outcome.meaning();
        long wording = meaning == kept.outcome.hash() ? 0 : hash - kept.hashWith(meaning);
        all.addHash(sign * hash, sign * wording);
        table.owner.addHash(sign * hash, sign * wording);
        table.own.addHash(sign * hash, sign * wording);
    }

    private void countSize(OfScope table, Kept kept, int sign) {
        all.addSize(kept, sign);
        table.owner.addSize(kept, sign);
        table.own.addSize(kept, sign);
        removeOwnerIfUnused(table);
    }

    private void removeOwnerIfUnused(OfScope table) {
        if (table.owner.count == 0) {
            owners.remove(table.scope.owner());
        }
    }

    /** The number of keys. */
    public int count() {
        return all.count;
    }

    /** When the newest key was stored, as a revision; 0 if there is none. */
    public long newestStoredAt() {
        return all.count == 0 ? 0 : newestStoredAt;
    }

    /** When the oldest key was stored, as a revision, or earlier; {@link Long#MAX_VALUE} if there is none. Visits each scope. */
    public long oldestStoredAt() {
        long oldest = Long.MAX_VALUE;
        for (OfScope table : tables.values()) {
            oldest = Math.min(oldest, table.inOrder.getFirst().storedAt);
        }
        return oldest;
    }

    @Override
    public long sum() {
        hashes.finish();
        return all.hash + new Hash64().add(newestStoredAt()).value();
    }

    @Override
    public long heapBytes() {
        return all.heapBytes + 350L * tables.size();
    }

    /** The part of {@link #heapBytes} that {@linkplain Outcome#LARGE_BYTES large} outcomes take. */
    public long largeBytes() {
        return all.largeBytes;
    }

    /** The part of {@link #heapBytes} that the keys of one {@link Scope#owner} take. */
    @Override
    public long heapBytesOf(String owner) {
        Sums of = owners.get(owner);
        return of == null ? 0 : of.heapBytes;
    }

    /** The part of {@link #largeBytes} that the keys of one {@link Scope#owner} take. */
    public long largeBytesOf(String owner) {
        Sums of = owners.get(owner);
        return of == null ? 0 : of.largeBytes;
    }

    /** The part of {@link #sum} that depends on the wording of refusals. */
    public long wording() {
        hashes.finish();
        return all.wording;
    }

    @Override
    public long recomputedSum() {
        long recomputed = new Hash64().add(newestStoredAt()).value();
        for (OfScope table : tables.values()) {
            for (Kept kept : table.byKey.values()) {
                recomputed += kept.hash();
            }
        }
        return recomputed;
    }

    /**
     * Returns a copy of all keys. This is quick: it copies the lists whole, and searches only the short lists of clients that
     * let the cell forget keys.
     */
    public Copy copy() {
        List<Kept> keys = new ArrayList<>(all.count);
        for (OfScope table : tables.values()) {
            table.tidy();
            keys.addAll(table.inOrder);
        }
        return new Copy(keys);
    }

    /** All keys at one moment. Any thread may read them. */
    public static final class Copy {
        private final List<Kept> unordered;

        private Copy(List<Kept> unordered) {
            this.unordered = unordered;
        }

        /** The keys in the order of storing. Sorts them at each call. */
        public List<Kept> inOrder() {
            Kept[] sorted = unordered.toArray(new Kept[0]);
            Arrays.sort(sorted, Comparator.comparingLong(kept -> kept.order));
            return Arrays.asList(sorted);
        }
    }

    /** Restores the value of {@link #newestStoredAt}. */
    public void restoreNewestStoredAt(long revision) {
        newestStoredAt = revision;
    }

    /** What a key adds to {@link #sum}. See {@link Kept} for the arguments. */
    public static long hash(Scope scope, String key, long fingerprint, long storedAt, Outcome outcome) {
        return new Kept(scope, key, fingerprint, storedAt, outcome, 0).hash();
    }
}
