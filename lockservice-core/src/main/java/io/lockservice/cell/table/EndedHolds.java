package io.lockservice.cell.table;

import io.lockservice.api.InvalidSequencer;
import io.lockservice.wire.Hash64;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Remembers how holds ended whose nodes were removed together with the lock. Without it, a check of such a sequencer could
 * only say that the node is gone, not what happened to the hold. Keeps the newest.
 */
public final class EndedHolds implements Table {
    /** Maximum number of holds that are remembered. */
    public static final int KEPT = 10_000;

    private final LinkedHashMap<Long, InvalidSequencer> reasons = new LinkedHashMap<>();
    private long sum;

    /** Adds a hold whose node has been removed. */
    public void add(Lock.Ended ended) {
        if (reasons.putIfAbsent(ended.token(), ended.reason()) != null) {
            return;
        }
        sum += hash(ended.token(), ended.reason());
        if (reasons.size() > KEPT) {
            Iterator<Map.Entry<Long, InvalidSequencer>> oldest =
                    reasons.entrySet().iterator();
            Map.Entry<Long, InvalidSequencer> first = oldest.next();
            sum -= hash(first.getKey(), first.getValue());
            oldest.remove();
        }
    }

    /** How the hold with this token ended, or null if it is not remembered here. */
    public @Nullable InvalidSequencer reasonOf(long token) {
        return reasons.get(token);
    }

    /** All holds, oldest first. */
    public List<Lock.Ended> all() {
        return reasons.entrySet().stream()
                .map(each -> new Lock.Ended(each.getKey(), each.getValue()))
                .toList();
    }

    @Override
    public long sum() {
        return sum;
    }

    @Override
    public long heapBytes() {
        return 72L * reasons.size();
    }

    @Override
    public long recomputedSum() {
        return reasons.entrySet().stream()
                .mapToLong(each -> hash(each.getKey(), each.getValue()))
                .sum();
    }

    private static long hash(long token, InvalidSequencer reason) {
        return new Hash64().add(token).add(reason.label()).value();
    }
}
