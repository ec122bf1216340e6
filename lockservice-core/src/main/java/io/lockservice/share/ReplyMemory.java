package io.lockservice.share;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the memory of all replies that clients have not received yet. A large reply to a read is refused if it does not fit into the
 * share of its tenant. All other replies must be sent, so they may take as much again. Beyond that, the clients that have not read for
 * longest are cut off.
 *
 * <p>Not thread-safe.
 */
public final class ReplyMemory {
    /** Smaller replies count only if the client is behind already. */
    public static final int SMALL_BYTES = 4 << 10;

    private final FairLimiter room;

    /** In the order in which they began to wait. */
    private final Set<Reader> behind = new LinkedHashSet<>();

    /** An empty room for {@code mostBytes}. */
    public ReplyMemory(long mostBytes) {
        this.room = new FairLimiter(mostBytes);
    }

    /** Whether a reply fits. Any reply fits into an empty room. */
    public boolean hasRoomFor(Tenant tenant, int bytes) {
        if (bytes < SMALL_BYTES) {
            return true;
        }
        FairLimiter.Part trial = room.part(tenant);
        boolean fits = trial.take(bytes);
        trial.giveAll();
        return fits;
    }

    /** Who has how many bytes waiting. */
    public FairLimiter shares() {
        return room;
    }

    /** The problem that replaces the reply to a read that does not fit. */
    public static Problem noRoom() {
        return new Problem(
                ProblemCode.OVERLOADED,
                "too many large replies wait for clients that do not read them; nothing was done, try again later");
    }

    /** A client for which nothing waits yet. {@code cutOff} closes its connection and drops what waits for it. */
    public Reader reader(Tenant tenant, Runnable cutOff) {
        return new Reader(room.part(tenant), cutOff);
    }

    /** What waits for one client. */
    public final class Reader {
        private final Runnable cutOff;
        private final FairLimiter.Part waiting;
        private boolean isGone;

        private Reader(FairLimiter.Part waiting, Runnable cutOff) {
            this.waiting = waiting;
            this.cutOff = cutOff;
        }

        /** More bytes wait. May cut off other clients, or this one. */
        public void waits(long more) {
            if (isGone) {
                return;
            }
            waiting.force(more);
            behind.add(this);
            // One client may have a single reply of any size, so the last one stays. Other limits keep it from asking
            // for more.
            while (room.used() > 2 * room.limit() && behind.size() > 1) {
                Reader slowest = behind.iterator().next();
                slowest.gone();
                slowest.cutOff.run();
            }
        }

        /** Bytes that have waited were sent. */
        public void sent(long fewer) {
            if (isGone) {
                return;
            }
            waiting.give(fewer);
            if (waiting.amount() == 0) {
                behind.remove(this);
            }
        }

        /** The connection is closed, so nothing waits any more. */
        public void gone() {
            sent(waiting.amount());
            isGone = true;
        }
    }
}
