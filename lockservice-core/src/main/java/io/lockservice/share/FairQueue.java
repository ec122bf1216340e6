package io.lockservice.share;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A queue in which all tenants advance at the same speed, measured in the sizes of their items (fair queueing, by Demers, Keshav and
 * Shenker). The items of one tenant keep their order. A small item waits for little, however much the others have queued.
 *
 * <p>Not thread-safe.
 */
public final class FairQueue<T> {
    private final TreeSet<Turn> inOrder = new TreeSet<>();
    private final Map<Tenant, Line> lines = new HashMap<>();
    private int busyLines;
    private long added;

    /** How far each tenant would have advanced if all were served at once. */
    private double progress;

    /** The items of one tenant. */
    private static final class Line {
        private int items;
        private double end;
    }

    /** The place of one item. */
    public final class Turn implements Comparable<Turn> {
        private final T item;
        private final Tenant tenant;
        private final Line line;
        private final long size;
        private final double end;
        private final long number = added++;

        private Turn(T item, Tenant tenant, Line line, long size) {
            this.item = item;
            this.tenant = tenant;
            this.line = line;
            this.size = size;
            this.end = line.end;
        }

        /** Takes a waiting item out of the queue, and counts it as served. */
        public void serve() {
            progress += (double) size / busyLines;
            leave();
        }

        /** Takes the item out of the queue, if it is still there. */
        public void leave() {
            if (inOrder.remove(this) && --line.items == 0) {
                lines.remove(tenant);
                busyLines--;
            }
        }

        @Override
        public int compareTo(Turn other) {
            return end == other.end ? Long.compare(number, other.number) : Double.compare(end, other.end);
        }
    }

    /** Adds an item of a positive {@code size}. */
    public Turn add(Tenant tenant, long size, T item) {
        Line line = tenant.isKnown() ? lines.computeIfAbsent(tenant, _ -> new Line()) : new Line();
        busyLines += line.items++ == 0 ? 1 : 0;
        line.end = Math.max(line.end, progress) + (double) size;
        Turn turn = new Turn(item, tenant, line, size);
        inOrder.add(turn);
        return turn;
    }

    /** Removes and returns the item whose turn it is, or null if there is none. */
    public @Nullable T next() {
        if (inOrder.isEmpty()) {
            return null;
        }
        Turn first = inOrder.first();
        first.serve();
        return first.item;
    }

    /** A new list of the items in their order, for a caller that has to pass over some. */
    public List<T> items() {
        List<T> items = new ArrayList<>(inOrder.size());
        inOrder.forEach(turn -> items.add(turn.item));
        return items;
    }

    /** Whether no item waits. */
    public boolean isEmpty() {
        return inOrder.isEmpty();
    }
}
