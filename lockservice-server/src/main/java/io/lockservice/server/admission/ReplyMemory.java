package io.lockservice.server.admission;

import io.lockservice.share.FairLimiter;
import io.lockservice.share.Tenant;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of all replies that clients have not received yet. A large reply to a read must fit into the share of its tenant.
 * All other replies must be sent, so they may take as much again. Beyond that, the clients that have not read for longest are cut off.
 *
 * <p>A reply may be larger than any share. So one client at a time counts with at most half of the limit, and leaves room for the others.
 */
public final class ReplyMemory {
    /** Smaller replies count only if the client is behind already. */
    public static final int SMALL_BYTES = 4 << 10;

    private final FairLimiter room;

    /** In the order in which they began to wait. */
    private final Set<Reader> behind = new LinkedHashSet<>();

    private final Consumer<Tenant> onCutOff;

    /** The client that counts with less than it has, or null. */
    private @Nullable Reader oversized;

    private long bytesSoFar;

    ReplyMemory(FairLimiter room, Consumer<Tenant> onCutOff) {
        this.room = room;
        this.onCutOff = onCutOff;
    }

    long bytesSoFar() {
        return bytesSoFar;
    }

    private long half() {
        return room.limit() / 2;
    }

    boolean hasRoomFor(Tenant tenant, long bytes) {
        if (bytes < SMALL_BYTES) {
            return true;
        }
        long uncounted = oversized != null && oversized.waiting.tenant().equals(tenant) ? oversized.bytes - half() : 0;
        FairLimiter.Part trial = room.part(tenant);
        boolean fits = trial.take(uncounted + Math.min(bytes, half()));
        trial.giveAll();
        return fits;
    }

    Reader reader(Tenant tenant, Runnable cutOff) {
        return new Reader(room.part(tenant), cutOff);
    }

    /** What waits for one client. */
    public final class Reader {
        private final Runnable cutOff;
        private final FairLimiter.Part waiting;
        private long bytes;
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
            bytesSoFar += more;
            count(bytes + more);
            behind.add(this);
            // The last client stays. Other limits keep it from asking for more.
            while (room.used() > 2 * room.limit() && behind.size() > 1) {
                Reader slowest = behind.iterator().next();
                slowest.gone();
                onCutOff.accept(slowest.waiting.tenant());
                slowest.cutOff.run();
            }
        }

        /** Bytes that have waited were sent. */
        public void sent(long fewer) {
            if (isGone) {
                return;
            }
            count(bytes - fewer);
            if (bytes == 0) {
                behind.remove(this);
            }
        }

        /** The connection is closed, so nothing waits any more. */
        public void gone() {
            sent(bytes);
            isGone = true;
        }

        private void count(long now) {
            bytes = now;
            if (oversized == null || oversized.equals(this)) {
                oversized = bytes > half() ? this : null;
            }
            waiting.force((equals(oversized) ? half() : bytes) - waiting.amount());
        }
    }
}
