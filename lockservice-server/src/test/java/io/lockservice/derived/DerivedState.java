package io.lockservice.derived;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Compares all that is derived from a replica's state with a fresh computation from its files: the registry, DNS, the discovery lists, the
 * metrics, and the copies of clients. It uses only HTTP and DNS, so the replica may run in any process.
 */
public final class DerivedState {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final long PAUSE_NANOS = 10_000_000;

    private DerivedState() {}

    /** Same as {@link #check(ReplicaProbe, Supplier)} without clients. */
    public static void check(ReplicaProbe replica) {
        check(replica, List::of);
    }

    /** Fails if a difference stays. Gauges and copies follow the state a moment later, and DNS refuses queries just after a start. */
    public static void check(ReplicaProbe replica, Supplier<List<Copy>> copies) {
        long endNanos = System.nanoTime() + PATIENCE.toNanos();
        for (Map<String, String> found = differences(replica, copies.get());
                !found.isEmpty();
                found = differences(replica, copies.get())) {
            if (System.nanoTime() - endNanos > 0) {
                throw new AssertionError(
                        "what " + replica + " derives from its state differs from that state: " + found);
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /**
     * What differs now, by keys such as {@code dns web}. Leaves out the facts that writes change during the comparison, and those that the
     * replica refuses to tell this caller.
     */
    public static Map<String, String> differences(ReplicaProbe replica, List<Copy> copies) {
        try {
            Computed before = new Computed(replica, copies);
            Shown shown = new Shown(replica, before, copies);
            Map<String, String> after = new Computed(replica, copies).facts();
            Set<String> keys = new TreeSet<>(before.facts().keySet());
            keys.addAll(shown.facts().keySet());
            Map<String, String> found = new TreeMap<>();
            for (String key : keys) {
                String expected = before.facts().get(key);
                String actual = shown.facts().get(key);
                if (shown.covers(key)
                        && Objects.equals(expected, after.get(key))
                        && !Objects.equals(expected, actual)) {
                    found.put(key, "is " + actual + ", but the state says " + expected);
                }
            }
            return found;
        } catch (ReplicaProbe.Refused refused) {
            return Map.of();
        } catch (ReplicaProbe.Unanswered unanswered) {
            return Map.of("no answer", String.valueOf(unanswered.getMessage()));
        }
    }
}
