package io.lockservice.gateway;

import java.util.ArrayList;
import java.util.List;

/**
 * Calls by the time at which they are due. This is a binary heap in which each call knows its position. Unlike in {@link
 * java.util.PriorityQueue}, removing a call therefore needs no search, and almost every call is removed before it is due.
 */
final class DueCalls<T extends DueCalls.Call> {
    private static final int ABSENT = -1;

    private final List<T> heap = new ArrayList<>();

    /** A call that can be scheduled. */
    abstract static class Call {
        /** Calls that are due at the same time are in the order of their ids. */
        final long callId;

        private long dueAtNanos;
        private int index = ABSENT;

        Call(long callId) {
            this.callId = callId;
        }
    }

    /** Adds a call, or changes its time. */
    void schedule(T scheduled, long dueAtNanos) {
        Call call = scheduled;
        call.dueAtNanos = dueAtNanos;
        if (call.index == ABSENT) {
            call.index = heap.size();
            heap.add(scheduled);
        }
        sift(scheduled, call.index);
    }

    void remove(Call call) {
        if (call.index != ABSENT) {
            T last = heap.removeLast();
            if (call.index < heap.size()) {
                sift(last, call.index);
            }
            call.index = ABSENT;
        }
    }

    /** The call that is due first. There must be one. */
    T first() {
        return heap.getFirst();
    }

    /** The time until the first call is due; {@link Long#MAX_VALUE} if there is none. */
    long nanosUntilDue(long nowNanos) {
        return heap.isEmpty() ? Long.MAX_VALUE : ((Call) first()).dueAtNanos - nowNanos;
    }

    /** Moves {@code call} from the position {@code from}, whose entry it replaces, to the position at which it is in order. */
    private void sift(T call, int from) {
        int index = from;
        while (index > 0 && isBefore(call, heap.get((index - 1) / 2))) {
            place(heap.get((index - 1) / 2), index);
            index = (index - 1) / 2;
        }
        for (int left = 2 * index + 1; left < heap.size(); left = 2 * index + 1) {
            int child = left + 1 < heap.size() && isBefore(heap.get(left + 1), heap.get(left)) ? left + 1 : left;
            if (!isBefore(heap.get(child), call)) {
                break;
            }
            place(heap.get(child), index);
            index = child;
        }
        place(call, index);
    }

    private void place(T call, int index) {
        heap.set(index, call);
        ((Call) call).index = index;
    }

    private static boolean isBefore(Call one, Call other) {
        return one.dueAtNanos == other.dueAtNanos ? one.callId < other.callId : one.dueAtNanos - other.dueAtNanos < 0;
    }
}
