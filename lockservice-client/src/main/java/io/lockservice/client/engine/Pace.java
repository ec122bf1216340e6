package io.lockservice.client.engine;

import io.lockservice.client.transport.Address;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * How quickly the cell has lately answered, and which replicas seem silent. All operations of a client share this, so that they can tell a
 * silent replica from a busy cell or a slow line, where further attempts would only add load. Confined to the loop.
 */
final class Pace {
    /** The most operations of one kind that ask further replicas early. The others follow when these have found one that answers. */
    private static final int MOST_SCOUTS = 32;

    private final Map<Address, Long> heardNanos = new LinkedHashMap<>();

    /** The replicas that have been silent since an attempt there became late, and when that was. */
    private final Map<Address, Long> suspects = new LinkedHashMap<>();

    private long usualMs;
    private int callScouts;
    private int keepAliveScouts;

    /** Twice the time that answers have lately taken. */
    long slowMs() {
        return 2 * usualMs;
    }

    /**
     * A replica has given a final answer.
     *
     * @param tookMs without the time for which the cell may wait; negative if the answer came sooner
     * @return the replicas that it has overtaken, each with the time since which it is suspected
     */
    Map<Address, Long> answered(Address address, long tookMs, long nowNanos) {
        if (tookMs >= 0) {
            usualMs = Math.max(tookMs, (usualMs + tookMs) / 2);
        }
        heardNanos.put(address, nowNanos);
        suspects.remove(address);
        if (suspects.isEmpty()) {
            return Map.of();
        }
        Map<Address, Long> overtaken = new LinkedHashMap<>(suspects);
        suspects.clear();
        return overtaken;
    }

    /** An attempt is late. Returns whether its replica has served no other call for {@code lateMs} either, which makes it a suspect. */
    boolean suspect(Address address, long lateMs, long nowNanos) {
        Long heard = heardNanos.get(address);
        if (heard != null && nowNanos - heard < TimeUnit.MILLISECONDS.toNanos(lateMs)) {
            return false;
        }
        suspects.putIfAbsent(address, nowNanos);
        return true;
    }

    /** Whether one more operation may ask further replicas early. Calls cannot take the places of keep-alives. */
    boolean hasRoomForScout(boolean isKeepAlive) {
        return (isKeepAlive ? keepAliveScouts : callScouts) < MOST_SCOUTS;
    }

    void countScouts(boolean isKeepAlive, int change) {
        if (isKeepAlive) {
            keepAliveScouts += change;
        } else {
            callScouts += change;
        }
    }
}
