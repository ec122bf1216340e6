package io.lockservice.leader.step;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keys ordered by the time at which they are due, in nanoseconds. Keys with equal times keep the order in which these were set.
 *
 * <p>Postponing a key is cheap: the key moves only when its former time has come. This matters because each keep-alive
 * postpones the end of a lease.
 */
public final class Deadlines<K> {
    /** One call moves at most this many postponed keys. All leases of a new leader have the same former time. */
    private static final int MAX_MOVED = 20_000;

    private final Map<K, Deadline<K>> byKey = new HashMap<>();
    private final TreeSet<Deadline<K>> inOrder = new TreeSet<>();
    private long puts;

    /**
     * The deadline of one key. {@link #inOrder} sorts it by the time and number that it had when it was {@linkplain #place
     * placed}. Its current time and number can be larger, but never smaller.
     */
    private static final class Deadline<K> implements Comparable<Deadline<K>> {
        private final K key;
        private long dueNanos;
        private long number;
        private long placedNanos;
        private long placedNumber;

        Deadline(K key) {
            this.key = key;
        }

        @Override
        public int compareTo(Deadline<K> other) {
            return placedNanos == other.placedNanos
                    ? Long.compare(placedNumber, other.placedNumber)
                    : Long.compare(placedNanos, other.placedNanos);
        }
    }

    /** Sets when {@code key} is due, replacing an earlier value. */
    public void put(K key, long dueNanos) {
        Deadline<K> before = byKey.get(key);
        Deadline<K> deadline = before == null ? new Deadline<>(key) : before;
        deadline.dueNanos = dueNanos;
        deadline.number = puts++;
        if (before == null) {
            byKey.put(key, deadline);
            place(deadline);
        } else if (dueNanos < deadline.placedNanos) {
            inOrder.remove(deadline);
            place(deadline);
        }
    }

    private void place(Deadline<K> deadline) {
        deadline.placedNanos = deadline.dueNanos;
        deadline.placedNumber = deadline.number;
        inOrder.add(deadline);
    }

    public void remove(K key) {
        Deadline<K> deadline = byKey.remove(key);
        if (deadline != null) {
            inOrder.remove(deadline);
        }
    }

    /** When {@code key} is due, or null if it is unknown. */
    @Nullable
    public Long dueNanos(K key) {
        Deadline<K> deadline = byKey.get(key);
        return deadline == null ? null : deadline.dueNanos;
    }

    /** Removes and returns the keys that are due, earliest first, as far as a duty's share of the step allows. */
    public List<K> takeDue(long nowNanos, StepBudget.Share share) {
        List<K> taken = takeDue(nowNanos, share.available());
        share.use(taken.size());
        return taken;
    }

    /** Removes and returns up to {@code limit} keys that are due at {@code nowNanos}, earliest first. */
    public List<K> takeDue(long nowNanos, int limit) {
        List<K> taken = new ArrayList<>();
        for (int moved = 0; taken.size() < limit && moved < MAX_MOVED && nanosUntilDue(nowNanos) <= 0; ) {
            Deadline<K> first = inOrder.first();
            inOrder.remove(first);
            if (first.number == first.placedNumber) {
                byKey.remove(first.key);
                taken.add(first.key);
            } else {
                place(first);
                moved++;
            }
        }
        return taken;
    }

    /**
     * Returns the time until {@link #takeDue} has work, or {@link Long#MAX_VALUE} if there is no key. The result is never later
     * than the earliest deadline, and is not positive if a key is due.
     */
    public long nanosUntilDue(long nowNanos) {
        return inOrder.isEmpty() ? Long.MAX_VALUE : inOrder.first().placedNanos - nowNanos;
    }

    public boolean isEmpty() {
        return byKey.isEmpty();
    }
}
