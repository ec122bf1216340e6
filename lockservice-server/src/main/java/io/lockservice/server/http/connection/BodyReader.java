package io.lockservice.server.http.connection;

import io.lockservice.api.Problem;
import io.lockservice.server.admission.Caller;
import io.lockservice.server.admission.Limit;
import io.lockservice.server.driver.LoopThrottler;
import io.lockservice.server.http.transport.RequestTransport;
import io.lockservice.share.FairLimiter;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayList;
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

    /** A body up to this length needs no room, so that large ones cannot keep out keep-alives. The limits on requests cover it. */
    private static final int SMALL_BYTES = 512;

    /** The objects of one header, without its text. */
    static final int HEADER_BYTES = 128;

    /** So much is part of what each connection may take, see {@code MemoryBudget.CONNECTION_BYTES}. */
    static final int SHORT_HEAD_BYTES = 4 << 10;

    /** A longer body is read in its turn, and the bodies that begin in one turn of the event loop have about {@link #TURN_BYTES}. */
    private static final int PROMPT_BYTES = 16 << 10;

    private static final int TURN_BYTES = 128 << 10;

    private final LoopThrottler turns;

    private final long timeoutMs;
    private final LongSupplier nanoClock;
    /** In the order in which they began, which is also the order of their deadlines. */
    private final Set<Reading> inFlight = new LinkedHashSet<>();

    /** The room that requests keep until they are answered, because so long the replica keeps what they have sent. */
    private final IdentityHashMap<HttpServerRequest, List<FairLimiter.Part>> unanswered = new IdentityHashMap<>();

    /**
     * A reader.
     *
     * @param timeoutMs how long a body may take to arrive, in milliseconds
     * @param nanoClock a monotonic clock in nanoseconds
     */
    public BodyReader(long timeoutMs, LongSupplier nanoClock) {
        this.turns = new LoopThrottler(TURN_BYTES, TURN_BYTES, LoopThrottler::afterSockets, nanoClock);

        this.timeoutMs = timeoutMs;
        this.nanoClock = nanoClock;
    }

    /** Refuses bodies that take too long, and closes their connections. Call this about once a second. */
    public void sweep() {
        long now = nanoClock.getAsLong();
        List<Reading> late = inFlight.stream()
                .takeWhile(reading -> now - reading.deadlineNanos >= 0)
                .toList();
        late.forEach(Reading::timedOut);
    }

    /**
     * Reads the body of {@code request}. Calls either {@code whole} or {@code refused}, unless the connection breaks.
     *
     * @param caller whose share of the memory the body takes
     * @param declaredBytes the length that the request gives, or -1
     * @param limitBytes the maximum length of this body
     * @param whole gets the complete body
     * @param refused gets the problem if the body is refused. The rest of the body is discarded
     * @return whether the body waits for its turn
     */
    boolean read(
            HttpServerRequest request,
            Caller caller,
            long declaredBytes,
            int limitBytes,
            Consumer<Buffer> whole,
            Consumer<Problem> refused) {
        Reading reading = new Reading(request, caller.share(Limit.BODY_BYTES), limitBytes, whole, refused);
        start(reading);
        if (declaredBytes > PROMPT_BYTES) {
            request.pause();
            reading.dropTurn = turns.add(caller.tenant(), declaredBytes, _ -> request.resume());
        }
        return reading.dropTurn != null;
    }

    /**
     * Takes room for the target and the headers of a request if they are long. Returns false if there is none. A second call moves that room to
     * another tenant.
     *
     * @param isUrgent whether the request may use the reserve
     */
    public boolean takeHead(HttpServerRequest request, Caller caller, boolean isUrgent) {
        int bytes = request.uri().length();
        for (Map.Entry<String, String> header : request.headers()) {
            bytes += HEADER_BYTES + header.getKey().length() + header.getValue().length();
        }
        if (bytes <= SHORT_HEAD_BYTES) {
            return true;
        }
        answered(request);
        FairLimiter.Part part = caller.share(Limit.BODY_BYTES);
        boolean hasRoom = part.take(bytes - SHORT_HEAD_BYTES, isUrgent);
        keep(request, part);
        return hasRoom;
    }

    private void keep(HttpServerRequest request, FairLimiter.Part part) {
        if (request.response().ended() || request.response().closed()) {
            part.giveAll();
        } else if (part.amount() > 0) {
            unanswered.computeIfAbsent(request, _ -> new ArrayList<>(2)).add(part);
        }
    }

    /** Gives back the room of a request that was answered, or whose client has left. */
    public void answered(HttpServerRequest request) {
        List<FairLimiter.Part> parts = unanswered.isEmpty() ? null : unanswered.remove(request);
        if (parts != null) {
            parts.forEach(FairLimiter.Part::giveAll);
        }
    }

    /** Discards the body of {@code request}, so that the connection can be reused. */
    void discard(HttpServerRequest request, Caller caller) {
        Reading reading = new Reading(request, caller.share(Limit.BODY_BYTES), 0, _ -> {}, _ -> {});
        reading.discarding = true;
        start(reading);
    }

    private void start(Reading reading) {
        inFlight.add(reading);
        reading.request.handler(reading::received);
        reading.request.endHandler(_ -> reading.ended());
        reading.request.exceptionHandler(_ -> reading.broken());
    }

    private final class Reading {
        private final HttpServerRequest request;
        private final FairLimiter.Part taken;
        private final int limitBytes;
        private final Consumer<Buffer> whole;
        private final Consumer<Problem> refused;
        private final long deadlineNanos = nanoClock.getAsLong() + timeoutMs * 1_000_000;
        private @Nullable Runnable dropTurn;
        private @Nullable Buffer body;
        private long discardedBytes;
        private boolean copied;
        private boolean discarding;

        Reading(
                HttpServerRequest request,
                FairLimiter.Part taken,
                int limitBytes,
                Consumer<Buffer> whole,
                Consumer<Problem> refused) {
            this.request = request;
            this.taken = taken;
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
                refuse(RequestTransport.tooLarge(limitBytes));
                return;
            }
            int needed = length() + part.length() <= SMALL_BYTES ? 0 : length() + part.length();
            if (needed > 0 && !taken.take(needed - taken.amount())) {
                refuse(Limit.BODY_BYTES.refusal());
                return;
            }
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
            keep(request, taken);
            body = null;
            inFlight.remove(this);
            if (!discarding) {
                whole.accept(read);
            }
        }

        /** A body that has arrived keeps its room until the request is over. */
        void broken() {
            if (inFlight.remove(this)) {
                release();
            }
        }

        void timedOut() {
            if (!discarding) {
                refuse(RequestTransport.late(timeoutMs));
            }
            closeConnection();
        }

        private void refuse(Problem problem) {
            release();
            discarding = true;
            refused.accept(problem);
        }

        private void closeConnection() {
            inFlight.remove(this);
            request.connection().close();
        }

        private int length() {
            return body == null ? 0 : body.length();
        }

        private void release() {
            if (dropTurn != null) {
                dropTurn.run();
            }
            taken.giveAll();
            body = null;
        }
    }
}
