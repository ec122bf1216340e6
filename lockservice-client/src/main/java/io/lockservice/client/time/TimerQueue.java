package io.lockservice.client.time;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Orders timers by their deadlines, and timers with the same deadline by when they were added. It is a binary heap
 * whose entries know their position, because nearly every timer is cancelled, and a {@link java.util.PriorityQueue}
 * would have to search for it. This class must be used only on the client's event loop.
 *
 * @param <E> the type of the timers
 */
final class TimerQueue<E extends TimerQueue.Entry> {
    private static final int NOT_QUEUED = -1;

    private final List<E> heap = new ArrayList<>();
    private long added;

    /** A timer, which can be in one queue at a time. */
    static class Entry {
        long dueNanos;
        long sequence;
        int index = NOT_QUEUED;

        final boolean precedes(Entry other) {
            return dueNanos == other.dueNanos ? sequence < other.sequence : dueNanos - other.dueNanos < 0;
        }
    }

    /** Returns the timer with the earliest deadline, or null if the queue is empty. */
    @Nullable
    E first() {
        return heap.isEmpty() ? null : heap.getFirst();
    }

    void add(E timer, long dueNanos) {
        timer.dueNanos = dueNanos;
        timer.sequence = added++;
        heap.add(timer);
        insert(timer, heap.size() - 1);
    }

    /** Removes a timer. Does nothing if it is not in the queue. */
    void remove(E timer) {
        int gap = timer.index;
        if (gap != NOT_QUEUED) {
            timer.index = NOT_QUEUED;
            E last = heap.removeLast();
            if (gap < heap.size()) {
                insert(last, gap);
            }
        }
    }

    /** Moves the gap at {@code start} up or down until {@code timer} fits there. */
    private void insert(E timer, int start) {
        int gap = start;
        while (gap > 0 && timer.precedes(heap.get((gap - 1) / 2))) {
            place(heap.get((gap - 1) / 2), gap);
            gap = (gap - 1) / 2;
        }
        for (int child = earlierChild(gap);
                child < heap.size() && heap.get(child).precedes(timer);
                child = earlierChild(gap)) {
            place(heap.get(child), gap);
            gap = child;
        }
        place(timer, gap);
    }

    private int earlierChild(int parent) {
        int left = 2 * parent + 1;
        return left + 1 < heap.size() && heap.get(left + 1).precedes(heap.get(left)) ? left + 1 : left;
    }

    private void place(E timer, int index) {
        heap.set(index, timer);
        timer.index = index;
    }
}
