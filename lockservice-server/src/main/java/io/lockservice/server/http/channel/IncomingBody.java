package io.lockservice.server.http.channel;

import io.lockservice.api.Problem;
import io.lockservice.server.admission.Limit;
import io.lockservice.server.http.transport.RequestTransport;
import io.lockservice.share.FairLimiter;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A request body that arrives in several messages. Not thread-safe. */
final class IncomingBody {
    private static final byte[] NONE = {};

    private final FairLimiter.Part room;
    private final long deadlineNanos;
    private byte[] bytes = NONE;
    private int length;
    private int limitBytes = Integer.MAX_VALUE;
    private @Nullable Consumer<byte[]> whole;
    private @Nullable Consumer<Problem> refused;
    private @Nullable Problem untold;
    private boolean discarding;
    private boolean ended;

    /** A body of which nothing has arrived yet. */
    IncomingBody(FairLimiter.Part room, long deadlineNanos) {
        this.room = room;
        this.deadlineNanos = deadlineNanos;
    }

    boolean isLate(long nowNanos) {
        return nowNanos - deadlineNanos >= 0;
    }

    /** Passes the body on once it is complete, or the problem if it is refused. Either may already be the case. */
    void read(int limit, Consumer<byte[]> toWhole, Consumer<Problem> toRefused) {
        limitBytes = limit;
        whole = toWhole;
        refused = toRefused;
        if (untold != null) {
            toRefused.accept(untold);
        } else if (length > limit) {
            refuse(RequestTransport.tooLarge(limit));
        } else if (ended) {
            hand(toWhole);
        }
    }

    /** Adds the next chunk. Refuses the body if it is too long or if there is no memory for it. */
    void add(byte[] chunk) {
        if (discarding) {
            return;
        }
        if (length + chunk.length > limitBytes) {
            refuse(RequestTransport.tooLarge(limitBytes));
        } else if (!room.take(chunk.length)) {
            refuse(Limit.BODY_BYTES.refusal());
        } else {
            if (length + chunk.length > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + chunk.length));
            }
            System.arraycopy(chunk, 0, bytes, length, chunk.length);
            length += chunk.length;
        }
    }

    /** Marks the body as complete. */
    void end() {
        ended = true;
        if (whole != null) {
            hand(whole);
        }
    }

    private void hand(Consumer<byte[]> reader) {
        if (!discarding) {
            byte[] read = bytes.length == length ? bytes : Arrays.copyOf(bytes, length);
            // The room stays taken until the request is answered, because so long the replica keeps the body.
            discarding = true;
            bytes = NONE;
            reader.accept(read);
        }
    }

    /** Refuses the body and discards the rest of it. The problem is kept until a resource asks for the body. */
    void refuse(Problem problem) {
        if (discarding) {
            return;
        }
        discard();
        if (refused == null) {
            untold = problem;
        } else {
            refused.accept(problem);
        }
    }

    /** Frees the memory of the body and ignores all further chunks. */
    void discard() {
        room.giveAll();
        discarding = true;
        bytes = NONE;
        length = 0;
    }
}
