package io.lockservice.cell.repeat;

import io.lockservice.cell.table.Table;
import io.lockservice.check.Check;
import io.lockservice.collect.AscendingMap;
import io.lockservice.wire.Hash64;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Outcomes by {@link RequestId}. For each replica it keeps the calls of the newest process, from the oldest open write on,
 * but at most {@link #KEPT}. Beyond that, outcomes are set aside while their calls still wait for a lock.
 */
public final class RequestOutcomes implements Table {
    /** Maximum number of outcomes per replica, and of those set aside. */
    public static final int KEPT = 16_384;

    private final TreeMap<Integer, OfReplica> tables = new TreeMap<>();
    private final Predicate<Outcome> undecided;
    private final Consumer<Outcome> forgotten;
    private long heapBytes;

    /** Outcomes of calls below {@code knownFrom} are forgotten, except those set aside in {@code waiting}. */
    private static final class OfReplica {
        private final int replicaId;
        private final long incarnation;
        private long knownFrom;
        private final AscendingMap<Outcome> outcomes = new AscendingMap<>();
        private final AscendingMap<Outcome> waiting = new AscendingMap<>();

        OfReplica(int replicaId, long incarnation, long knownFrom) {
            this.replicaId = replicaId;
            this.incarnation = incarnation;
            this.knownFrom = knownFrom;
        }
    }

    /**
     * {@code undecided} tests whether a call still waits for a lock. {@code forgotten} is called for every outcome that
     * is dropped.
     */
    public RequestOutcomes(Predicate<Outcome> undecided, Consumer<Outcome> forgotten) {
        this.undecided = undecided;
        this.forgotten = forgotten;
    }

    /** Whether the outcome may have been forgotten, if {@link #find} does not know it. */
    public boolean isForgotten(RequestId requestId) {
        OfReplica table = tables.get(requestId.replicaId());
        return table != null
                && (requestId.incarnation() < table.incarnation
                        || (requestId.incarnation() == table.incarnation && requestId.callId() < table.knownFrom));
    }

    /** The number of the replica's newest process that had a call executed, or 0. */
    public long incarnationOf(int replicaId) {
        OfReplica table = tables.get(replicaId);
        return table == null ? 0 : table.incarnation;
    }

    /** The outcome of a call, or null if it is not known. */
    public @Nullable Outcome find(RequestId requestId) {
        OfReplica table = tables.get(requestId.replicaId());
        if (table == null || table.incarnation != requestId.incarnation()) {
            return null;
        }
        Outcome outcome = table.outcomes.get(requestId.callId());
        return outcome == null ? table.waiting.get(requestId.callId()) : outcome;
    }

    /** Notes that a call of this process has begun, which is not forgotten. Its outcome follows later. */
    public void noteProcess(RequestId requestId) {
        tableOf(requestId);
    }

    private OfReplica tableOf(RequestId requestId) {
        OfReplica table = tables.get(requestId.replicaId());
        if (table == null || table.incarnation < requestId.incarnation()) {
            if (table != null) {
                table.outcomes.forEach((_, outcome) -> forget(outcome));
                table.waiting.forEach((_, outcome) -> forget(outcome));
            }
            table = new OfReplica(requestId.replicaId(), requestId.incarnation(), 0);
            tables.put(requestId.replicaId(), table);
        }
        return table;
    }

    /** Stores the outcome of a call that is neither known nor forgotten. */
    public void put(RequestId requestId, Outcome outcome) {
        OfReplica table = tableOf(requestId);
        table.outcomes.put(requestId.callId(), outcome);
        heapBytes += heapBytes(outcome);
        table.knownFrom = Math.max(table.knownFrom, requestId.answeredBelow());
        forgetBelow(table.knownFrom, table.outcomes);
        forgetBelow(requestId.answeredBelow(), table.waiting);
        while (table.outcomes.size() > KEPT) {
            long oldest = table.outcomes.firstKey();
            table.knownFrom = Math.max(table.knownFrom, oldest + 1);
            setAside(table.waiting, oldest, remove(table.outcomes, oldest));
        }
    }

    private void setAside(AscendingMap<Outcome> waiting, long callId, Outcome outcome) {
        if (!undecided.test(outcome)) {
            forget(outcome);
            return;
        }
        waiting.put(callId, outcome);
        if (waiting.size() > KEPT) {
            List<Long> decided = new ArrayList<>();
            waiting.forEach((id, each) -> {
                if (!undecided.test(each)) {
                    decided.add(id);
                }
            });
            decided.forEach(id -> forget(remove(waiting, id)));
            if (waiting.size() > KEPT) {
                forget(remove(waiting, waiting.firstKey()));
            }
        }
    }

    /** Usually forgets one outcome with each call. */
    private void forgetBelow(long callId, AscendingMap<Outcome> outcomes) {
        while (!outcomes.isEmpty() && outcomes.firstKey() < callId) {
            forget(remove(outcomes, outcomes.firstKey()));
        }
    }

    private static Outcome remove(AscendingMap<Outcome> outcomes, long callId) {
        return Check.present(outcomes.remove(callId), "the call has an outcome");
    }

    private void forget(Outcome outcome) {
        heapBytes -= heapBytes(outcome);
        forgotten.accept(outcome);
    }

    private static long heapBytes(Outcome outcome) {
        return 64L + outcome.heapBytes();
    }

    /** The heap of the outcomes that are forgotten when a call with this request id is executed, in bytes. Visits each of them. */
    public long bytesFreedBy(RequestId requestId) {
        OfReplica table = tables.get(requestId.replicaId());
        if (table == null || table.incarnation > requestId.incarnation()) {
            return 0;
        }
        long below = table.incarnation < requestId.incarnation() ? Long.MAX_VALUE : requestId.answeredBelow();
        long[] bytes = {0};
        table.outcomes.forEachUpTo(below - 1, (_, outcome) -> bytes[0] += heapBytes(outcome));
        return bytes[0];
    }

    /** The heap of the {@linkplain Outcome#LARGE_BYTES large} outcomes of the same replica that stay then. Visits all of its outcomes. */
    public long largeBytesLeftBy(RequestId requestId) {
        OfReplica table = tables.get(requestId.replicaId());
        if (table == null || table.incarnation != requestId.incarnation()) {
            return 0;
        }
        return total(
                table.outcomes,
                (callId, outcome) -> callId >= requestId.answeredBelow() && outcome.heapBytes() > Outcome.LARGE_BYTES
                        ? outcome.heapBytes()
                        : 0);
    }

    private interface Term {
        long of(long callId, Outcome outcome);
    }

    private static long total(AscendingMap<Outcome> outcomes, Term term) {
        long[] total = {0};
        outcomes.forEach((callId, outcome) -> total[0] += term.of(callId, outcome));
        return total[0];
    }

    private static long hash(int replicaId, long callId, long outcome) {
        return new Hash64().add(replicaId).add(callId).add(outcome).value();
    }

    /** Visits all outcomes. Their number is limited, and most are forgotten before a digest is needed. */
    @Override
    public long sum() {
        return tablesSum() + sumOf(Outcome::hash);
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }

    /** The part of {@link #sum} that depends on the wording of refusals. */
    public long wording() {
        return sumOf(Outcome::hash) - sumOf(Outcome::meaning);
    }

    @Override
    public long recomputedSum() {
        return sum();
    }

    private long sumOf(ToLongFunction<Outcome> hashOf) {
        long sum = 0;
        for (OfReplica table : tables.values()) {
            Term term = (callId, outcome) -> hash(table.replicaId, callId, hashOf.applyAsLong(outcome));
            sum += total(table.outcomes, term) + total(table.waiting, term);
        }
        return sum;
    }

    private long tablesSum() {
        long tablesSum = 0;
        for (OfReplica table : tables.values()) {
            Hash64 hash = new Hash64().add(table.replicaId).add(table.incarnation);
            tablesSum += hash.add(table.knownFrom)
                    .add(table.outcomes.size())
                    .add(table.waiting.size())
                    .value();
        }
        return tablesSum;
    }

    /** What is known about the calls of one replica, apart from their outcomes. */
    public record Known(int replicaId, long incarnation, long knownFrom) {}

    /** One outcome. {@code isWaiting} is true if it was set aside because its call may still wait. */
    public record Entry(int replicaId, long callId, boolean isWaiting, Outcome outcome) {}

    /** One entry per replica, ordered by id. */
    public List<Known> known() {
        return tables.values().stream()
                .map(table -> new Known(table.replicaId, table.incarnation, table.knownFrom))
                .toList();
    }

    /** All outcomes, ordered by replica. The outcomes that were set aside come last for each replica. */
    public List<Entry> entries() {
        List<Entry> entries = new ArrayList<>();
        for (OfReplica table : tables.values()) {
            table.outcomes.forEach(
                    (callId, outcome) -> entries.add(new Entry(table.replicaId, callId, false, outcome)));
            table.waiting.forEach((callId, outcome) -> entries.add(new Entry(table.replicaId, callId, true, outcome)));
        }
        return entries;
    }

    /** Restores an entry of {@link #known}, before the outcomes of that replica. */
    public void restore(Known known) {
        tables.put(known.replicaId(), new OfReplica(known.replicaId(), known.incarnation(), known.knownFrom()));
    }

    /** Restores an outcome, after its replica. */
    public void restore(Entry entry) {
        OfReplica table = Check.present(tables.get(entry.replicaId()), "an outcome comes after its replica");
        (entry.isWaiting() ? table.waiting : table.outcomes).put(entry.callId(), entry.outcome());
        heapBytes += heapBytes(entry.outcome());
    }
}
