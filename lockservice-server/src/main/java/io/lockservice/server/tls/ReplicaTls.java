package io.lockservice.server.tls;

import io.lockservice.credentials.Watched;
import io.lockservice.server.config.CellConfig.Tls;
import io.lockservice.server.config.ConfigException;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.Vertx;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * TLS with the certificates of this replica. New connections use new files soon after they have changed, see {@link #watch}.
 *
 * <p>Threading: any thread.
 */
public final class ReplicaTls {
    private static final Logger LOG = System.getLogger(ReplicaTls.class.getName());
    private static final long POLL_INTERVAL_MS = 1_000;
    private static final String WITHDRAWN =
            "was revoked, so the other replicas reject it; give a new one with a new key";

    private final Tls files;
    private final int replicaId;
    private final ExpiryWarning endWarning;
    private final AtomicBoolean isLooking = new AtomicBoolean();
    private final ConnectedReplicas connected = new ConnectedReplicas();

    /** For each open connection with another replica, a task that ends it if its certificate is no longer accepted. */
    private final Set<Runnable> connectionChecks = ConcurrentHashMap.newKeySet();

    private final Watched<Credentials> current;

    /** Apart from the other files, so that a mistake in those does not delay a revocation. */
    private final Watched<RevocationList> withdrawn;

    /** Only {@link #current} changes this, one call at a time. */
    private Set<X509Certificate> authorities = Set.of();

    /** Null while the CAs are those with which this replica has started. */
    private volatile @Nullable ChangedAuthority changedAuthority;

    private ReplicaTls(Tls files, int replicaId) {
        this.files = files;
        this.replicaId = replicaId;
        this.endWarning = new ExpiryWarning(replicaId);
        this.current = new Watched<>(
                () -> Certificates.read(files),
                contents -> Credentials.of(Certificates.of(contents, files, replicaId), files),
                renewed -> {
                    LOG.log(Level.INFO, "replica {0}: new connections use the new certificates", replicaId);
                    warnIfRevoked();
                    noticeAuthorities(renewed);
                },
                problem -> LOG.log(
                        Level.WARNING,
                        "replica {0}: the certificates have changed and cannot be used, so it keeps the earlier ones: {1}",
                        replicaId,
                        problem));
        this.authorities = current.value().authorities();
        this.withdrawn = files.withdrawnFile().watch(RevocationList::parse, _ -> {
            logRevoked();
            warnIfRevoked();
            connectionChecks.forEach(Runnable::run);
        });
    }

    private void noticeAuthorities(Credentials renewed) {
        if (!authorities.equals(renewed.authorities())) {
            authorities = renewed.authorities();
            changedAuthority = new ChangedAuthority(renewed.authority());
        }
    }

    /**
     * Reads and checks the files of replica {@code replicaId}. Blocks.
     *
     * @throws ConfigException with the file and the problem
     */
    public static ReplicaTls open(Tls files, int replicaId) {
        ReplicaTls tls = new ReplicaTls(files.of(replicaId), replicaId);
        if (tls.isRevoked(tls.current.value().chain())) {
            throw tls.files.certificateFile().error(WITHDRAWN);
        }
        if (tls.revokedEntries().findAny().isPresent()) {
            tls.logRevoked();
        }
        tls.endWarning.check(tls.current.value().path(), Instant.now());
        return tls;
    }

    /** Looks for new files every second, until {@code vertx} is closed. */
    public void watch(Vertx vertx) {

        // Unordered, so that a file system that hangs holds up nothing else.
        vertx.setPeriodic(
                POLL_INTERVAL_MS, _ -> vertx.executeBlocking(Executors.callable(this::refreshIfChanged), false));
    }

    /** Uses the files if they have changed. If they are wrong, keeps the earlier certificates and logs why. Then checks the connections. */
    void refreshIfChanged() {
        if (isLooking.compareAndSet(false, true)) {
            try {
                current.refresh();
                withdrawn.refresh();
                endWarning.check(current.value().path(), Instant.now());
                ChangedAuthority changed = changedAuthority;
                if (changed != null) {
                    changed.checkNoted();
                }
                connectionChecks.forEach(Runnable::run);
            } finally {
                isLooking.set(false);
            }
        }
    }

    /**
     * Reads the files now, for an operator who asks for it. Blocks.
     *
     * @throws ConfigException if they cannot be used. The earlier certificates then stay in use
     */
    public void reload() {
        try {
            current.reload();
        } finally {
            withdrawn.reload();
        }
    }

    /** Whether the certificate with which {@code chain} begins is revoked. Does not block. */
    public boolean isRevoked(List<X509Certificate> chain) {
        return withdrawn.value().contains(chain);
    }

    /**
     * Why the certificate with which {@code chain} begins is no longer accepted, although it has passed a handshake. Null while it is.
     * Does not block, so it notices the removal of a CA only at a later call.
     */
    public @Nullable String whyEnded(List<X509Certificate> chain, long unixMs) {
        ChangedAuthority changed = changedAuthority;
        if (chain.isEmpty()) {
            return null;
        } else if (isRevoked(chain)) {
            return "was revoked";
        } else if (chain.getFirst().getNotAfter().toInstant().toEpochMilli() <= unixMs) {
            return "has expired";
        }
        return changed != null && changed.refuses(chain) ? "is no longer from a CA in tls.authority" : null;
    }

    /** Names what is revoked, in the same way on every replica. */
    public Stream<String> revokedEntries() {
        return withdrawn.value().entries();
    }

    private void logRevoked() {
        LOG.log(
                Level.INFO,
                "replica {0}: revoked certificates in {1}: {2}",
                replicaId,
                files.withdrawnFile().path(),
                revokedEntries().count());
    }

    private void warnIfRevoked() {
        if (isRevoked(current.value().chain())) {
            LOG.log(Level.WARNING, "replica {0}: its certificate {1} {2}", replicaId, files.certificate(), WITHDRAWN);
        }
    }

    /** Since when the certificate that expires at {@link #end} is valid. */
    public Instant start() {
        return current.value().firstToEnd().getNotBefore().toInstant();
    }

    /** When the first certificate expires on the way from that of this replica to its CA. */
    public Instant end() {
        return current.value().firstToEnd().getNotAfter().toInstant();
    }

    /** TLS for the next connection of a client. It asks for a certificate, but does not require one. */
    public SslContext forClients() {
        return current.value().https();
    }

    /** TLS for a connection that another replica has opened. Other callers are refused. */
    public SslHandler accepting() {
        SslHandler handler = handler(current.value().accepting().newEngine(ByteBufAllocator.DEFAULT));
        connected.add(handler);
        return handler;
    }

    /**
     * Whether a message of replica {@code sender} can be genuine: one with its certificate has a connection to this replica. If
     * only the bus uses TLS, certificates need not name their replicas, and every message can be.
     */
    public boolean canBeFrom(int sender) {
        return !files.http() || connected.contains(sender);
    }

    /** TLS for a connection to replica {@code replicaId}. */
    public SslHandler connecting(int replicaId) {
        return handler(
                current.value().connecting().newEngine(ByteBufAllocator.DEFAULT, CommonName.ofReplica(replicaId), 0));
    }

    private SslHandler handler(SSLEngine engine) {
        return new BusHandler(engine, chain -> whyEnded(chain, System.currentTimeMillis()), connectionChecks);
    }
}
