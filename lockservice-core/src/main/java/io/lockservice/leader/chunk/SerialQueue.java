package io.lockservice.leader.chunk;

import io.lockservice.leader.call.CallKey;
import io.lockservice.leader.call.PendingCall;
import io.lockservice.leader.call.PendingCalls;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets calls of one kind into the log one at a time, in order, because each leaves work that the next has to wait for. If all went in together,
 * all but one would do nothing, again and again.
 */
final class SerialQueue {
    private final PendingCalls pending;
    private final BooleanSupplier isBusy;
    private final PendingCalls.Stage<PendingCall> waiting;

    /** The call that has had the last turn. */
    private @Nullable CallKey last;

    /** {@code isBusy} says whether the work that earlier calls have left is too much for another one. */
    SerialQueue(PendingCalls pending, BooleanSupplier isBusy) {
        this.pending = pending;
        this.waiting = pending.stage(PendingCalls.Phase.HELD);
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
        return !isBusy.getAsBoolean() && (last == null || !pending.isProposed(last));
    }

    /** Whether {@link #next} has a call. */
    boolean hasNext() {
        return !waiting.isEmpty() && isFree();
    }

    /** Removes the first call, and gives it its turn. */
    PendingCall next() {
        PendingCall first = waiting.removeFirst();
        last = first.key();
        return first;
    }

    /** The calls that wait for their turn, in order. The caller adds and removes them. */
    PendingCalls.Stage<PendingCall> waiting() {
        return waiting;
    }
}
