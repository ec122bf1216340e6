package io.lockservice.gateway;

import io.lockservice.api.Request;
import io.lockservice.share.Party;
import io.lockservice.share.Turns;
import org.jspecify.annotations.Nullable;

/**
 * Lets only a window of large writes be on their way, and the others wait for their turn. The queues of the bus, the log and the
 * disks keep their order. So only what stays out of them cannot delay small commands.
 */
final class LargeWrites<T> {
    /** A write is large if it is more than this part of the window. */
    private static final int SMALL_SHARE = 256;

    private final long windowBytes;
    private final Turns<Write> waiting = new Turns<>();
    private long sentBytes;

    /** One large write. */
    final class Write {
        private final T call;
        private final long bytes;
        private Turns<Write>.@Nullable Turn turn;
        private boolean isInWindow;

        private Write(T call, long bytes) {
            this.call = call;
            this.bytes = bytes;
        }

        /** Whether it has not had its turn. */
        boolean isWaiting() {
            return turn != null;
        }

        /** It no longer waits for its turn, or no longer is in a queue on its way. */
        void leave() {
            if (turn != null) {
                turn.leave();
            }
            sentBytes -= isInWindow ? bytes : 0;
            isInWindow = false;
        }
    }

    LargeWrites(long windowBytes) {
        this.windowBytes = windowBytes;
    }

    /** Whether a request needs a turn. A request for a lock never does, because it may stay open for long. */
    boolean isLarge(Request request, long bytes) {
        return bytes > windowBytes / SMALL_SHARE
                && request instanceof Request.Write
                && !(request instanceof Request.Acquire);
    }

    Write add(Party party, long bytes, T call) {
        Write write = new Write(call, bytes);
        write.turn = waiting.add(party, bytes, write);
        return write;
    }

    /** The next call that may be sent now, or null. */
    @Nullable
    T next() {
        Write write = sentBytes < windowBytes ? waiting.next() : null;
        if (write == null) {
            return null;
        }
        write.turn = null;
        write.isInWindow = true;
        sentBytes += write.bytes;
        return write.call;
    }
}
