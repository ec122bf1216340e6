package io.lockservice.server.http.connection;

import io.lockservice.check.Check;
import io.lockservice.server.admission.Admission;
import io.lockservice.server.admission.Caller;
import io.lockservice.server.admission.Limit;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.security.Identity;
import io.lockservice.server.sockets.Drainable;
import io.lockservice.share.FairLimiter;
import io.lockservice.share.Tenant;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.vertx.core.http.Http1ServerConfig;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The open connections. Limits their number and closes idle ones. A connection is busy while a request is in progress,
 * however long that takes. Bytes that do not yet make up the headers of a request do not count. A connection that
 * became a channel is busy until it closes.
 *
 * <p>A connection takes from the share of the principal that has used it last. A few connections without a place are spare. They serve
 * health checks, so that a replica with many clients does not look dead, and callers that can still get a place.
 *
 * <p>Threading: one event loop.
 */
public final class Connections {
    private static final long NANOS_PER_MS = 1_000_000;
    private static final int MAX_SPARE = 32;

    /** One sweep closes no more idle connections than this, because each takes a system call. */
    private static final int CLOSED_AT_ONCE = 1_000;

    /** How long a graceful shutdown waits for the first request of a new connection. */
    private static final long FIRST_REQUEST_NANOS = 500 * NANOS_PER_MS;

    /** Connections that have not said who calls are one tenant, so that silent ones leave room for those with credentials. */
    private static final Tenant UNIDENTIFIED = new Tenant(Tenant.Kind.CONNECTION, "without a request");

    /** Each read has up to 64 KiB. With Netty's default, a turn of the event loop would read all large bodies of all clients. */
    private static final int READS_AT_ONCE = 2;

    private final Admission admission;
    private final Http1ServerConfig limits;

    private final long firstRequestMs;
    private final long idleMs;
    private final LongSupplier nanoClock;
    private final Map<HttpConnection, Use> open = new HashMap<>();

    /** The spare connections in {@link #open}, least recently used first. */
    private final Set<HttpConnection> spare = new LinkedHashSet<>();

    /**
     * Starts without any connections.
     *
     * @param limits the longest first line and headers of a request
     * @param firstRequestMs how long the first request of a connection may take to arrive, in milliseconds
     * @param idleMs how long a connection may be idle after a request, in milliseconds
     * @param nanoClock a monotonic clock in nanoseconds
     */
    public Connections(
            Admission admission, Http1ServerConfig limits, long firstRequestMs, long idleMs, LongSupplier nanoClock) {

        this.admission = admission;
        this.limits = limits;

        this.firstRequestMs = firstRequestMs;
        this.idleMs = idleMs;
        this.nanoClock = nanoClock;
    }

    /** Adds a new connection. If there are too many, it is spare, and replaces an idle spare one if necessary. */
    public void opened(HttpConnection connection) {
        SocketAddress client = connection.remoteAddress();
        Caller caller = admission.connect(client == null ? "unknown" : client.hostAddress(), String.valueOf(client));
        FairLimiter.Part place = admission.share(Limit.CONNECTIONS, UNIDENTIFIED);
        if (!place.take(1)) {
            if (spare.size() >= MAX_SPARE && !closeIdleSpare()) {
                connection.close();
                return;
            }
            spare.add(connection);
        }
        if (((ConnectionBase) connection).channel().config().getRecvByteBufAllocator()
                instanceof MaxMessagesRecvByteBufAllocator reads) {
            reads.maxMessagesPerRead(READS_AT_ONCE);
        }
        RequestDecoder decoder = RequestDecoder.install(connection, limits, caller.share(Limit.HEAD_BYTES));
        open.put(connection, new Use(connection, decoder, caller, place, nanoClock.getAsLong()));
        connection.closeHandler(closed -> closed(connection));
    }

    /** The caller of a connection that is not ending, before its credentials are checked. */
    public Caller caller(HttpConnection connection) {
        return Check.present(open.get(connection), "an open connection").caller;
    }

    /** The credentials of a request are checked. If they are the connection's certificate, the connection ends with it. */
    void usedBy(HttpConnection connection, Caller caller) {
        @Nullable Use use = open.get(connection);
        if (use != null) {
            use.certified = caller.identity().credentials() == Identity.Credentials.CERTIFICATE ? caller : null;
        }
    }

    /**
     * Counts the connection for {@code tenant} from now on. Returns false if that may have no more; then close the connection.
     *
     * @param isUrgent whether this request may use the reserve
     */
    public boolean admit(HttpConnection connection, Tenant tenant, boolean isUrgent) {
        @Nullable Use use = open.get(connection);
        if (use == null || (use.place.amount() > 0 && use.place.tenant().equals(tenant) && !use.place.isOfReserve())) {
            return true;
        }
        use.place.giveAll();
        use.place = admission.share(Limit.CONNECTIONS, tenant);
        if (!use.place.take(1, isUrgent)) {
            return false;
        }
        spare.remove(connection);
        return true;
    }

    private boolean closeIdleSpare() {
        Optional<HttpConnection> idle =
                spare.stream().filter(each -> !isBusy(each)).findFirst();
        idle.ifPresent(each -> {
            closed(each);
            each.close();
        });
        return idle.isPresent();
    }

    private boolean isBusy(HttpConnection connection) {
        @Nullable Use use = open.get(connection);
        return use != null && use.inFlight > 0;
    }

    private void closed(HttpConnection connection) {
        @Nullable Use use = open.remove(connection);
        if (use != null) {
            use.place.giveAll();
        }
        spare.remove(connection);
    }

    /**
     * The connection has become a channel, and is no longer an HTTP connection. It counts until the returned action runs, which
     * keeps nothing of it in memory.
     */
    public Runnable becameChannel(HttpConnection connection) {
        @Nullable Use use = open.remove(connection);
        return use == null ? () -> {} : use.place::giveAll;
    }

    /** Whether the connection has its place from the reserve. */
    public boolean isOfReserve(HttpConnection connection) {
        @Nullable Use use = open.get(connection);
        return use != null && use.place.isOfReserve();
    }

    /** Whether the connection was accepted above the connection limit, so that health checks still get an answer. */
    public boolean isSpare(HttpConnection connection) {
        return spare.contains(connection);
    }

    /** Whether the connection is closing or closed, so that nothing more from it may be handled as a request. */
    public boolean isEnding(HttpConnection connection) {
        @Nullable Use use = open.get(connection);
        return use == null || use.ending;
    }

    /** Marks the connection as closing. Data that has already arrived must not be handled as requests. */
    public void ending(HttpConnection connection) {
        @Nullable Use use = open.get(connection);
        if (use != null) {
            use.ending = true;
        }
    }

    /** A request has begun. */
    public void begin(HttpConnection connection) {
        @Nullable Use use = open.get(connection);
        if (use != null) {
            use.inFlight++;
            use.requests++;
            use.decoder.seen();
        }
    }

    /** {@code exchange} handles the request that has just begun. */
    public void serves(HttpConnection connection, Exchange exchange) {
        @Nullable Use use = open.get(connection);
        if (use != null) {
            use.exchange = exchange;
        }
    }

    /** The open connections. */
    public List<Drainable> all() {
        return List.copyOf(open.values());
    }

    /** The reply to a request has been sent, or the request has ended without one. */
    public void end(HttpConnection connection) {
        @Nullable Use use = open.get(connection);
        if (use != null) {
            use.inFlight--;
            use.exchange = null;
            use.idleSinceNanos = nanoClock.getAsLong();
            use.closeIfDrained();
        }
        if (spare.remove(connection)) {
            spare.add(connection);
        }
    }

    /** Closes connections that have been idle for too long, or whose certificate has ended, so that the next request gets a new one. */
    public void sweep() {
        long now = nanoClock.getAsLong();
        List<HttpConnection> idle = open.entrySet().stream()
                .filter(entry -> isIdle(entry.getValue(), now))
                .map(Map.Entry::getKey)
                .limit(CLOSED_AT_ONCE)
                .toList();
        idle.forEach(HttpConnection::close);
    }

    private boolean isIdle(Use use, long now) {
        long allowedMs = use.requests == 0 ? firstRequestMs : idleMs;
        return use.inFlight == 0
                && (now - use.idleSinceNanos > allowedMs * NANOS_PER_MS
                        || (use.certified != null && !use.certified.hasValidCredentials()));
    }

    private final class Use implements Drainable {
        private final HttpConnection connection;
        private final RequestDecoder decoder;
        private final Caller caller;
        private @Nullable Caller certified;
        private FairLimiter.Part place;
        private long idleSinceNanos;
        private int inFlight;
        private boolean ending;
        private long requests;
        private @Nullable Exchange exchange;
        private boolean isDrained;

        Use(HttpConnection connection, RequestDecoder decoder, Caller caller, FairLimiter.Part place, long now) {
            this.connection = connection;
            this.caller = caller;
            this.place = place;
            this.decoder = decoder;
            idleSinceNanos = now;
        }

        /** A new connection may first send its request, because its client would not know whether that was executed. */
        @Override
        public boolean drain() {
            isDrained = true;
            if (exchange != null) {
                exchange.drain();
            }
            closeIfDrained();
            return inFlight > 0 || (requests == 0 && nanoClock.getAsLong() - idleSinceNanos < FIRST_REQUEST_NANOS);
        }

        void closeIfDrained() {
            if (isDrained && inFlight == 0 && requests > 0 && !ending) {
                ending = true;
                connection.close();
            }
        }
    }
}
