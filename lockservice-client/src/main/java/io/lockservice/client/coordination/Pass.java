package io.lockservice.client.coordination;

import io.lockservice.client.LockServiceException;
import io.lockservice.client.lock.HeldLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A program's participation in one round of a {@link DistributedDoubleBarrier}. Not bound to a thread. */
@SuppressWarnings("InlineMeSuggester") // The client does not depend on the annotations of Error Prone.
public final class Pass {
    private final DistributedDoubleBarrier barrier;
    private final HeldLock place;
    private final long round;
    private @Nullable Waiting<Void> leaving;

    Pass(DistributedDoubleBarrier barrier, HeldLock place, long round) {
        this.barrier = barrier;
        this.place = place;
        this.round = round;
    }

    /**
     * Returns the round's fencing token: the same for all members of the round, and larger than that of every earlier round.
     */
    public long round() {
        return round;
    }

    /** Whether the other members certainly still wait for this program. Judged by this program's clock, without a request. */
    public boolean isIn() {
        return place.isHeld();
    }

    /**
     * Runs {@code listener} on the client's event loop if the session ends before {@link #leaveAsync}, or somebody deletes this
     * member's node. The other members then continue without this program.
     */
    public void onLost(Consumer<LockServiceException> listener) {
        place.onLost(listener);
    }

    /**
     * Reports that this program has finished, and begins a wait that ends when all other members of the round have left or died. To
     * block, call {@link Waiting#await} on it. Cancelling the wait does not undo the leaving. Leaving twice is no error.
     */
    public synchronized Waiting<Void> leaveAsync() {
        if (leaving == null) {
            leaving = barrier.left(place, round);
        }
        return leaving;
    }

    /**
     * Only begins the wait, and returns at once.
     *
     * @deprecated the name looks as if it blocks; use {@link #leaveAsync()}
     */
    @Deprecated
    public Waiting<Void> leave() {
        return leaveAsync();
    }

    @Override
    public String toString() {
        return "round " + round + " of " + barrier.name();
    }
}
