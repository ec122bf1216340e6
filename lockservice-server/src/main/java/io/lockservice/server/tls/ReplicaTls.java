package io.lockservice.server.tls;

import io.lockservice.server.config.CellConfig.Tls;
import io.lockservice.server.config.ConfigException;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.KeyManagerFactoryWrapper;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLEngine;

/**
 * TLS with the certificates of this replica. New connections use new files soon after they have changed, see {@link #watch}.
 *
 * <p>Threading: any thread.
 */
public final class ReplicaTls {
    private static final Logger LOG = System.getLogger(ReplicaTls.class.getName());
    private static final long LOOK_EVERY_MS = 3_000;
    private static final int HANDSHAKE_TIMEOUT_MS = 2_000;

    private final Tls files;
    private final int replicaId;
    private final EndWarning endWarning;
    private final AtomicBoolean isLooking = new AtomicBoolean();
    private final ConnectedReplicas connected = new ConnectedReplicas();
    private volatile Credentials current;

    /** What the files contained when {@link #current} was made, and at the last check. Empty if they could not be read. */
    private List<Buffer> used;

    private List<Buffer> seen;
    private int failures;

    private ReplicaTls(Tls files, int replicaId) {
        this.files = files.of(replicaId);
        this.replicaId = replicaId;
        this.endWarning = new EndWarning(replicaId, this.files.certificate());
        this.used = contents();
        this.seen = used;
        this.current = Credentials.of(Certificates.read(this.files, replicaId), this.files);
    }

    /**
     * Reads and checks the files of replica {@code replicaId}. Blocks.
     *
     * @throws ConfigException with the file and the problem
     */
    public static ReplicaTls open(Tls files, int replicaId) {
        return new ReplicaTls(files, replicaId);
    }

    /** Looks for new files every few seconds, until {@code vertx} is closed. */
    public void watch(Vertx vertx) {
        Callable<Void> look = () -> {
            look();
            return null;
        };
        // Unordered, so that a file system that hangs holds up nothing else.
        vertx.setPeriodic(LOOK_EVERY_MS, timer -> vertx.executeBlocking(look, false));
    }

    /** Uses the files if they have changed. If they are wrong, keeps the earlier certificates and logs why. */
    void look() {
        if (isLooking.compareAndSet(false, true)) {
            try {
                renew();
                endWarning.check(current.own(), Instant.now());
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
    public synchronized void reload() {
        use(contents());
    }

    private void use(List<Buffer> found) {
        current = Credentials.of(Certificates.read(files, replicaId), files);
        if (!found.equals(used)) {
            used = found;
            LOG.log(Level.INFO, "replica {0}: new connections use the new certificates", replicaId);
        }
    }

    private synchronized void renew() {
        List<Buffer> found = contents();
        if (!found.equals(seen)) {
            seen = found;
            failures = 0;
        }
        if (found.equals(used)) {
            return;
        }
        try {
            use(found);
        } catch (RuntimeException wrong) {
            // The files are often replaced one after the other, so they may fit together a moment later.
            if (++failures == 2) {
                LOG.log(
                        Level.WARNING,
                        "replica {0}: the certificates have changed and cannot be used, so it keeps the earlier ones: {1}",
                        replicaId,
                        wrong.getMessage());
            }
        }
    }

    /** Compares contents and not times, because a file may be a symbolic link to another one of the same age. */
    private List<Buffer> contents() {
        try {
            return List.of(
                    Buffer.buffer(Files.readAllBytes(files.certificate())),
                    Buffer.buffer(Files.readAllBytes(files.key())),
                    Buffer.buffer(Files.readAllBytes(files.authority())));
        } catch (IOException unreadable) {
            return List.of();
        }
    }

    /** Since when the certificate of this replica is valid. */
    public Instant start() {
        return current.own().getNotBefore().toInstant();
    }

    /** When the certificate of this replica expires. */
    public Instant end() {
        return current.own().getNotAfter().toInstant();
    }

    /**
     * Lets a server speak HTTPS. It asks clients for a certificate, but does not require one.
     *
     * @param toPlainHttp the response to a client that speaks HTTP without TLS
     * @param maxHandshakes how many connections may be in their handshake at the same time. Further ones are closed
     */
    public void secure(HttpServerOptions options, byte[] toPlainHttp, int maxHandshakes) {
        options.setSsl(true)
                .setSslEngineOptions(new HttpsEngine(() -> current.https(), toPlainHttp, new Semaphore(maxHandshakes)))
                // Vert.x requires a key here, although the engine has its own.
                // Netty's wrapper is used because that of Vert.x needs SLF4J, which is not in the server's jar.
                .setKeyCertOptions(KeyCertOptions.wrap(new KeyManagerFactoryWrapper(current.key())));
    }

    /** TLS for a connection that another replica has opened. Other callers are refused. */
    public SslHandler accepting() {
        SslHandler handler = handler(current.accepting().newEngine(ByteBufAllocator.DEFAULT));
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
        return handler(current.connecting().newEngine(ByteBufAllocator.DEFAULT, CommonName.ofReplica(replicaId), 0));
    }

    /** Signatures take milliseconds, and the event loop also runs the replica, so another thread makes them. */
    private static SslHandler handler(SSLEngine engine) {
        SslHandler handler = new SslHandler(engine, ForkJoinPool.commonPool());
        handler.setHandshakeTimeoutMillis(HANDSHAKE_TIMEOUT_MS);
        return handler;
    }
}
