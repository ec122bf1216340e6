package io.lockservice.client.engine;

import io.lockservice.client.engine.OpenAttempts.Attempt;
import io.lockservice.client.transport.Address;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * When the client has asked for a further connection to each address, and what came of it. An address may be a proxy with several replicas,
 * of which another may serve. But it may also be one overloaded replica, so the openings become rarer. Confined to the loop.
 */
final class Reopenings {
    private static final long LEAST_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(400);
    private static final long MOST_GAP_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int GAP_SHARE = 4;

    private final Map<Address, Long> lastNanos = new HashMap<>();

    /** The first reopening at each address since the cell's last answer. */
    private final Map<Address, Long> firstNanos = new HashMap<>();

    /** The attempts from before this time are on connections that a newer one has overtaken. */
    private final Map<Address, Long> overtakenNanos = new HashMap<>();

    /** Returns whether a further connection may be opened now, and if so counts it. */
    boolean take(Address address, long nowNanos) {
        long troubleNanos = nowNanos - firstNanos.getOrDefault(address, nowNanos);
        long gapNanos = Math.min(MOST_GAP_NANOS, Math.max(LEAST_GAP_NANOS, troubleNanos / GAP_SHARE));
        Long last = lastNanos.get(address);
        if (last != null && nowNanos - last < gapNanos) {
            return false;
        }
        firstNanos.putIfAbsent(address, nowNanos);
        lastNanos.put(address, nowNanos);
        return true;
    }

    /** An attempt has got a final answer. Returns whether it has overtaken the older connections to its address. */
    boolean answered(Attempt attempt) {
        Long first = firstNanos.get(attempt.address);
        firstNanos.clear();
        if (first == null || attempt.sentNanos - first < 0) {
            return false;
        }
        overtakenNanos.put(attempt.address, attempt.sentNanos);
        return true;
    }

    boolean isOvertaken(Attempt attempt) {
        return attempt.sentNanos - overtakenNanos.getOrDefault(attempt.address, attempt.sentNanos) < 0;
    }
}
