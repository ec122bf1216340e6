package io.lockservice.leader;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lets calls of one kind into the log one at a time, in order, because each leaves work that the next has to wait for. If all went in together,
 * all but one would do nothing, again and again.
 */
final class SingleFile {
    private final Predicate<CallKey> isInLog;
    private final BooleanSupplier isBusy;
    private final Map<CallKey, Arrival> waiting = new LinkedHashMap<>();

    /** The call that has had the last turn. */
    private @Nullable CallKey last;

    /** {@code isBusy} says whether the work that earlier calls have left is too much for another one. */
    SingleFile(Predicate<CallKey> isInLog, BooleanSupplier isBusy) {
        this.isInLog = isInLog;
        this.isBusy = isBusy;
    }

    /** Gives a call its turn if it need not wait. Returns whether it has it. */
    boolean takesTurn(CallKey key) {
        boolean hasTurn = (key.equals(last) && !isBusy.getAsBoolean()) || (waiting.isEmpty() && isFree());
        last = hasTurn ? key : last;
        return hasTurn;
    }

    /** Whether this call has had the last turn. */
    boolean hadTurn(CallKey key) {
        return key.equals(last);
    }

    private boolean isFree() {
        return !isBusy.getAsBoolean() && (last == null || !isInLog.test(last));
    }

    /** Whether {@link #next} has a call. */
    boolean hasNext() {
        return !waiting.isEmpty() && isFree();
    }

    /** Removes the first call, and gives it its turn. */
    Arrival next() {
        Iterator<Arrival> all = waiting.values().iterator();
        Arrival first = all.next();
        all.remove();
        last = CallKey.of(first.requestId());
        return first;
    }

    /** The calls that wait for their turn, in order. The caller adds and removes them. */
    Map<CallKey, Arrival> waiting() {
        return waiting;
    }
}
