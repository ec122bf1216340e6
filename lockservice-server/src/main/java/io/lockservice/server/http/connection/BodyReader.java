package io.lockservice.server.http.connection;

import io.lockservice.api.Problem;
import io.lockservice.server.http.exchange.Exchange;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads request bodies. Limits the length of each body, the memory of all bodies together, and the time that a body may
 * take. The rest of a refused body is discarded, so that the client can read the refusal. If that takes too long or
 * exceeds 8 MiB, the connection is closed.
 *
 * <p>Threading: one event loop.
 */
public final class BodyReader {
    private static final long MAX_DISCARDED_BYTES = 8L << 20;

    /** The objects of one header, without its text. */
    static final int HEADER_BYTES = 128;

    /** So much is part of what each connection may take, see {@code HeapParts.CONNECTION_BYTES}. */
    static final int SHORT_HEAD_BYTES = 4 << 10;

    private final BodyRoom room;
    private final long timeoutMs;
    private final LongSupplier nanoClock;
    /** In the order in which they began, which is also the order of their deadlines. */
    private final Set<Reading> underWay = new LinkedHashSet<>();

    /** The room that requests keep until they are answered, because so long the replica keeps what they have sent. */
    private final IdentityHashMap<HttpServerRequest, Integer> unanswered = new IdentityHashMap<>();

    /**
     * A reader.
     *
     * @param room limits the memory of all bodies together
     * @param timeoutMs how long a body may take to arrive, in milliseconds
     * @param nanoClock a monotonic clock in nanoseconds
     */
    public BodyReader(BodyRoom room, long timeoutMs, LongSupplier nanoClock) {
        this.room = room;
        this.timeoutMs = timeoutMs;
        this.nanoClock = nanoClock;
    }

    /** Refuses bodies that take too long, and closes their connections. Call this about once a second. */
    public void sweep() {
        long now = nanoClock.getAsLong();
        List<Reading> late = underWay.stream()
                .takeWhile(reading -> now - reading.deadlineNanos >= 0)
                .toList();
        late.forEach(Reading::timedOut);
    }

    /**
     * Reads the body of {@code request}. Calls either {@code whole} or {@code refused}, unless the connection breaks.
     *
     * @param limitBytes the maximum length of this body
     * @param whole gets the complete body
     * @param refused gets the problem if the body is refused. The rest of the body is discarded
     */
    void read(HttpServerRequest request, int limitBytes, Consumer<Buffer> whole, Consumer<Problem> refused) {
        start(new Reading(request, limitBytes, whole, refused));
    }

    /** Takes room for the target and the headers of a request if they are long. Returns false if there is none. */
    public boolean takeHead(HttpServerRequest request) {
        int bytes = request.uri().length();
        for (Map.Entry<String, String> header : request.headers()) {
            bytes += HEADER_BYTES + header.getKey().length() + header.getValue().length();
        }
        if (bytes <= SHORT_HEAD_BYTES) {
            return true;
        }
        boolean hasRoom = room.take(bytes - SHORT_HEAD_BYTES);
        if (hasRoom) {
            keep(request, bytes - SHORT_HEAD_BYTES);
        }
        return hasRoom;
    }

    private void keep(HttpServerRequest request, int bytes) {
        if (request.response().ended() || request.response().closed()) {
            room.give(bytes);
        } else if (bytes > 0) {
            unanswered.merge(request, bytes, Integer::sum);
        }
    }

    /** Gives back the room of a request that was answered, or whose client has left. */
    public void answered(HttpServerRequest request) {
        Integer bytes = unanswered.isEmpty() ? null : unanswered.remove(request);
        if (bytes != null) {
            room.give(bytes);
        }
    }

    /** Discards the body of {@code request}, so that the connection can be reused. */
    void discard(HttpServerRequest request) {
        Reading reading = new Reading(request, 0, body -> {}, problem -> {});
        reading.discarding = true;
        start(reading);
    }

    private void start(Reading reading) {
        underWay.add(reading);
        reading.request.handler(reading::received);
        reading.request.endHandler(end -> reading.ended());
        reading.request.exceptionHandler(broken -> reading.broken());
    }

    private final class Reading {
        private final HttpServerRequest request;
        private final int limitBytes;
        private final Consumer<Buffer> whole;
        private final Consumer<Problem> refused;
        private final long deadlineNanos = nanoClock.getAsLong() + timeoutMs * 1_000_000;
        private @Nullable Buffer body;
        private int takenBytes;
        private long discardedBytes;
        private boolean copied;
        private boolean discarding;

        Reading(HttpServerRequest request, int limitBytes, Consumer<Buffer> whole, Consumer<Problem> refused) {
            this.request = request;
            this.limitBytes = limitBytes;
            this.whole = whole;
            this.refused = refused;
        }

        void received(Buffer part) {
            if (discarding) {
                discardedBytes += part.length();
                if (discardedBytes > MAX_DISCARDED_BYTES) {
                    closeConnection();
                }
                return;
            }
            if (length() + part.length() > limitBytes) {
                refuse(Exchange.tooLarge(limitBytes));
                return;
            }
            int needed = length() + part.length() <= BodyRoom.SMALL_BYTES ? 0 : length() + part.length();
            if (needed > 0 && !room.take(needed - takenBytes)) {
                refuse(BodyRoom.noRoom());
                return;
            }
            takenBytes = needed;
            append(part);
        }

        /** Usually the first part is the whole body, so the body is only copied if more parts arrive. */
        private void append(Buffer part) {
            if (body == null) {
                body = part;
                return;
            }
            if (!copied) {
                body = Buffer.buffer(2 * (body.length() + part.length())).appendBuffer(body);
                copied = true;
            }
            body.appendBuffer(part);
        }

        void ended() {
            Buffer read = body == null ? Buffer.buffer(0) : body;
            keep(request, takenBytes);
            takenBytes = 0;
            release();
            underWay.remove(this);
            if (!discarding) {
                whole.accept(read);
            }
        }

        void broken() {
            release();
            underWay.remove(this);
        }

        void timedOut() {
            if (!discarding) {
                refuse(Exchange.late(timeoutMs));
            }
            closeConnection();
        }

        private void refuse(Problem problem) {
            release();
            discarding = true;
            refused.accept(problem);
        }

        private void closeConnection() {
            underWay.remove(this);
            request.connection().close();
        }

        private int length() {
            return body == null ? 0 : body.length();
        }

        private void release() {
            room.give(takenBytes);
            takenBytes = 0;
            body = null;
        }
    }
}
