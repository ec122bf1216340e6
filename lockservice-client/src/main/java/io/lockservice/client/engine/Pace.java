package io.lockservice.client.engine;

import io.lockservice.client.engine.OpenAttempts.Attempt;
import io.lockservice.client.transport.Address;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * How quickly the cell has lately answered, and which replicas seem silent. All operations of a client share this, so that they can tell a
 * silent replica from a busy cell or a slow line, where further attempts would only add load. Confined to the loop.
 */
final class Pace {
    private final Map<Address, Long> heardNanos = new LinkedHashMap<>();

    /** The same without stale reads. */
    private final Map<Address, Long> ledNanos = new LinkedHashMap<>();

    /** The replicas that have been silent since an attempt there became late, and when that attempt was sent. */
    private final Map<Address, Long> suspects = new LinkedHashMap<>();

    /** The replicas that have got a hedge since the last answer. */
    private final Set<Address> hedged = new HashSet<>();

    private long usualMs;
    private long servedCalls;

    /** Twice the time that answers have lately taken. */
    long slowMs() {
        return 2 * usualMs;
    }

    /** The number of final answers so far. Keep-alives do not count, because even an overloaded cell serves them. */
    long servedCalls() {
        return servedCalls;
    }

    /**
     * An attempt has got a final answer. Returns the replicas that it has overtaken: those that were asked before it and are still silent.
     * Each comes with the time at which it was asked.
     */
    Map<Address, Long> answered(Attempt attempt, long nowNanos) {
        long tookMs = attempt.tookMs();
        if (tookMs >= 0) {
            usualMs = Math.max(tookMs, (usualMs + tookMs) / 2);
        }
        servedCalls += attempt.isKeepAlive() ? 0 : 1;
        heardNanos.put(attempt.address, nowNanos);
        if (!attempt.isStale()) {
            ledNanos.put(attempt.address, nowNanos);
        }
        suspects.remove(attempt.address);
        hedged.clear();
        if (suspects.isEmpty()) {
            return Map.of();
        }
        Map<Address, Long> overtaken = new LinkedHashMap<>(suspects);
        overtaken.values().removeIf(askedNanos -> attempt.sentNanos - askedNanos <= 0);
        suspects.keySet().removeAll(overtaken.keySet());
        return overtaken;
    }

    /** Whether this address has given a final answer within {@code lateMs}. */
    boolean isBusy(Address address, long lateMs, long nowNanos) {
        return isRecent(heardNanos.get(address), lateMs, nowNanos);
    }

    /** The same for an answer that needs a leader. */
    boolean hasLeader(Address address, long lateMs, long nowNanos) {
        return isRecent(ledNanos.get(address), lateMs, nowNanos);
    }

    private static boolean isRecent(@Nullable Long heard, long lateMs, long nowNanos) {
        return heard != null && nowNanos - heard < TimeUnit.MILLISECONDS.toNanos(lateMs);
    }

    /** This attempt is late at a replica that is not busy. */
    void suspect(Attempt late) {
        suspects.putIfAbsent(late.address, late.sentNanos);
    }

    void hedgedAt(Address address) {
        hedged.add(address);
    }

    /** The replicas that owe an answer already. A hedge avoids them, so that few hedges cover all replicas. */
    Set<Address> awaited() {
        Set<Address> awaited = new HashSet<>(hedged);
        awaited.addAll(suspects.keySet());
        return awaited;
    }
}
