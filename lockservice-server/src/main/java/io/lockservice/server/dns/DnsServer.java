package io.lockservice.server.dns;

import static io.lockservice.settings.Setting.DNS_MAX_STALE_MS;
import static io.lockservice.settings.Setting.DNS_MAX_UDP_BYTES;
import static io.lockservice.settings.Setting.DNS_STALE_TTL_MS;
import static io.lockservice.settings.Setting.DNS_TTL_MS;

import io.lockservice.server.driver.ReplicaCalls;
import io.lockservice.server.registry.ServiceView;
import io.lockservice.text.ListenFailure;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The DNS server of one replica, for UDP and TCP on the same port. It answers with the services that this replica
 * knows, and with REFUSED if its data is {@linkplain Age too old}.
 *
 * <p>Threading: any thread may call {@link #start} and {@link #close}. Everything else runs on the event loop that
 * {@link #start} was called on, which must be that of the services and of the replica's callbacks.
 */
public final class DnsServer {
    private static final long MS_PER_SECOND = 1_000;

    private final DnsSettings settings;
    private final QueryHandler queries;
    private final UdpServer udp;
    private final TcpServer tcp;
    private volatile int actualPort = -1;
    private volatile @Nullable Context context;

    /**
     * Creates a server that does not listen yet.
     *
     * @param resolver looks up a host that ends with a dot. Its future must complete on the event loop of the services
     * @throws IllegalArgumentException if the name of the cell is not a valid DNS label
     */
    public DnsServer(
            DnsSettings settings,
            ReplicaCalls replica,
            DnsMetrics metrics,
            ServiceView services,
            Function<String, Future<List<InetAddress>>> resolver) {
        this(
                settings,
                new QueryHandler(
                        new Replies(
                                answers(settings, services),
                                new OutsideHosts(
                                        settings.allowedDomains(), resolver, DnsServer::patience, System::nanoTime),
                                settings.values().getInt(DNS_MAX_UDP_BYTES)),
                        new Freshness(
                                replica,
                                services::whenSeen,
                                settings.values().get(DNS_MAX_STALE_MS),
                                () -> allowsStale(settings, services),
                                System::nanoTime,
                                System::currentTimeMillis),
                        metrics));
    }

    /** A server that answers with {@code queries}. */
    DnsServer(DnsSettings settings, QueryHandler queries) {
        this.settings = settings;
        this.queries = queries;
        SourceLimit limit = new SourceLimit(settings.limits(), new SecureRandom().nextLong(), System.nanoTime());
        this.udp = new UdpServer(queries, limit, System::nanoTime);
        this.tcp = new TcpServer(queries, settings.limits(), System::nanoTime);
    }

    /** Resolvers repeat a query after about a second. */
    private static Future<?> patience() {
        return Vertx.currentContext().owner().timer(MS_PER_SECOND);
    }

    private static Answers answers(DnsSettings settings, ServiceView services) {
        return new Answers(
                new Zones(settings.cell(), settings.zones(), settings.nameServers(), services::labelled),
                new SplittableRandom(new SecureRandom().nextLong()),
                services::revision,
                settings.values().get(DNS_TTL_MS) / MS_PER_SECOND,
                // Rounded up, because RFC 8767 wants a TTL above 0 for stale records.
                (settings.values().get(DNS_STALE_TTL_MS) + MS_PER_SECOND - 1) / MS_PER_SECOND);
    }

    /** A new or wiped replica has revision 0. It knows nothing, so it does not even answer for the zone itself. */
    private static boolean allowsStale(DnsSettings settings, ServiceView services) {
        return settings.values().get(DNS_STALE_TTL_MS) > 0 && services.includes(1);
    }

    /** Starts to listen. Fails if the port is not available for both UDP and TCP. */
    public Future<DnsServer> start(Vertx vertx) {
        Promise<DnsServer> started = Promise.promise();
        Context current = vertx.getOrCreateContext();
        context = current;
        current.runOnContext(_ -> tcp.listen(vertx, settings.host(), settings.port())
                .recover(cause -> couldNotListen("TCP", settings.port(), cause))
                .compose(server -> {
                    actualPort = server.actualPort();
                    return udp.listen(vertx, settings.host(), actualPort)
                            .recover(cause -> couldNotListen("UDP", actualPort, cause));
                })
                .map(_ -> {
                    queries.freshness().start(vertx);
                    return this;
                })
                .onComplete(started));
        return started.future();
    }

    /** The port on which the server listens, after {@link #start} has succeeded. */
    public int actualPort() {
        return actualPort;
    }

    /** Stops listening and closes all connections. */
    public Future<Void> close() {
        Context started = context;
        if (started == null) {
            return Future.succeededFuture();
        }
        Promise<Void> closed = Promise.promise();
        started.runOnContext(_ -> {
            queries.close();
            Future.join(udp.close(), tcp.close()).<Void>mapEmpty().onComplete(closed);
        });
        return closed.future();
    }

    private <T> Future<T> couldNotListen(String protocol, int port, Throwable cause) {
        String message =
                ListenFailure.message(settings.host(), port, "DNS by " + protocol, String.valueOf(cause.getMessage()));
        return close().transform(_ -> Future.failedFuture(new IOException(message, cause)));
    }
}
