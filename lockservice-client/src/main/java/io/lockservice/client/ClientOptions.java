package io.lockservice.client;

import io.lockservice.api.TraceId;
import io.lockservice.client.credentials.BearerToken;
import io.lockservice.client.credentials.RenewedFiles;
import io.lockservice.client.credentials.Tls;
import io.lockservice.client.engine.Settings;
import io.lockservice.client.internal.MachineName;
import io.lockservice.client.observe.UserCode;
import io.lockservice.client.protocol.Checked;
import io.lockservice.client.transport.Address;
import io.lockservice.spi.Setting;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * How a client connects to its cell. Every setter returns this object. A client copies the options when it is created, so later
 * changes do not affect it. Not thread-safe.
 */
public final class ClientOptions {
    /** The upper bound for connections to one address, which is the number of TCP ports. */
    private static final int MAX_TCP_PORTS = 65_535;

    private final List<Address> addresses;
    private @Nullable Vertx vertx;
    private BearerToken token = BearerToken.NONE;
    private Tls tls = Tls.DEFAULT;
    private long operationTimeoutMs = 10_000;
    private long attemptTimeoutMs = 3_000;
    private long maxBackoffMs = 2_000;
    private int connectTimeoutMs = 1_000;
    private boolean isConnectTimeoutSet;
    private int maxConnections = 16;
    private int maxWaitingCalls = 1_024;
    private int driftPercent = 16;
    private boolean followLeader = true;
    private UnaryOperator<Address> addressTranslator = UnaryOperator.identity();
    private boolean channel = true;
    private @Nullable String host;
    private String cellId = "";
    private Consumer<String> cellChangeListener = _ -> {};
    private @Nullable Supplier<@Nullable String> traceparentSource;

    private ClientOptions(List<Address> addresses) {
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("give the address of at least one replica, such as http://host:port");
        }
        this.addresses = List.copyOf(addresses);
    }

    /**
     * Options for the cell with replicas at these URLs, such as {@code http://host:port}. You need not list every replica. The URLs are
     * tried in the given order. These options ignore the environment, unlike those of {@link #fromEnvironment}.
     */
    public static ClientOptions of(String... urls) {
        return new ClientOptions(
                Arrays.stream(urls).map(Address::parse).distinct().toList());
    }

    /**
     * Returns the options that {@code LockService.connect(urls)} would use. They come from system properties and environment variables, such as
     * {@code LOCKSERVICE_BEARER_TOKEN_FILE}. Without {@code urls}, the URLs also come from there.
     */
    public static ClientOptions fromEnvironment(String... urls) {
        return ClientSettings.options(urls.length == 0 ? Map.of() : Map.of(Setting.URLS, String.join(",", urls)));
    }

    /**
     * Pins the client to the cell with this id, which {@code lockctl status} shows. Calls to any other cell fail with
     * {@code wrong-cell-id}. That includes a cell restored from a backup, which gets a new id.
     *
     * <p>By default, or if the value is null or empty, no id is set. The client then stays with the first cell that
     * serves it, and switches to another only when the first no longer responds at any address that the client knows.
     *
     * @throws IllegalArgumentException if the id is not 16 hexadecimal digits
     */
    public ClientOptions cellId(@Nullable String value) {
        cellId = Checked.cellId(value);
        return this;
    }

    /**
     * Sets a listener that gets a warning when the client switches to another cell. {@code lockctl} needs this, because it has no log.
     *
     * @hidden
     */
    public ClientOptions cellChangeListener(Consumer<String> value) {
        cellChangeListener = value;
        return this;
    }

    /**
     * Makes the client use this Vert.x instance instead of creating its own. Closing the client leaves the instance open. The instance's
     * address resolver determines how long host names are cached. While a name does not work, the client uses the IP addresses that
     * Java's own resolver last found for it.
     */
    public ClientOptions vertx(Vertx value) {
        vertx = value;
        return this;
    }

    /**
     * Sends {@code Authorization: Bearer} with every call. If any configured address is {@code https}, the token is sent over {@code https}
     * only. White space around the token is removed, because files often end with a line break. If the token is null or empty, the header
     * is not sent.
     *
     * @throws IllegalArgumentException if the token has characters that a header cannot carry
     */
    public ClientOptions bearerToken(@Nullable String value) {
        token = BearerToken.of(value);
        return this;
    }

    /**
     * Does the same as {@link #bearerToken}, for tokens that expire: the client gets the token from {@code source} before each call. If the source
     * throws, the client uses the previous token.
     *
     * <p>The source runs on the client's own thread, and must not block. It should keep returning the same token while that token is valid,
     * because each new token needs a new WebSocket {@link #channel(boolean) channel}.
     *
     * <p>If a token from {@code source} or from {@link #bearerTokenFile} expires, calls wait for a new one:
     *
     * <ul>
     *   <li>An ordinary call fails with {@code unauthenticated} if no new token arrives by its deadline.
     *   <li>Keep-alives, watches and waits without a time limit keep retrying.
     *   <li>A queued lock request loses its place if the new token is more than a second late.
     * </ul>
     */
    public ClientOptions bearerTokenFrom(Supplier<@Nullable String> source) {
        token = BearerToken.from(source);
        return this;
    }

    /**
     * Does the same as {@link #bearerToken}, but reads the token from a file. The client rereads the file every second,
     * so you can renew the token without a restart.
     *
     * @throws IllegalArgumentException with a message that names the file, if it cannot be read or has no token
     */
    public ClientOptions bearerTokenFile(Path file) {
        token = BearerToken.in(file);
        return this;
    }

    /**
     * Sets the PEM file with the certificate of the CA that signed the replicas' certificates, for {@code https} addresses. The file may
     * list several CAs, and the client trusts only those. By default, the client uses the JVM's trust store.
     *
     * <p>Every second, the client rereads this file and the files given to {@link #certificate}. Changes apply to new connections.
     *
     * @throws IllegalArgumentException with a message that names the file, if it cannot be used
     */
    public ClientOptions authority(Path file) {
        tls = tls.withAuthority(file);
        return this;
    }

    /**
     * Sets the client's own certificate and its key, for {@code https} addresses. The certificate's common name says
     * who the client is. Both files are in PEM format, and the key has no passphrase. Default: none.
     *
     * @throws IllegalArgumentException with a message that names the file, if the two cannot be used
     */
    public ClientOptions certificate(Path file, Path key) {
        tls = tls.withCertificate(file, key);
        return this;
    }

    /**
     * Whether the certificate of a replica must be valid for the host in its address; default true. If false, anyone with a certificate
     * from the same CA can impersonate a replica. Rather than turning the check off, give each replica a certificate that lists all its
     * host names.
     */
    public ClientOptions verifyHostName(boolean value) {
        tls = tls.withVerifyHostName(value);
        return this;
    }

    /**
     * The timeout for a whole operation, including retries, in milliseconds; default 10,000. For a lock request, it is extended by the time
     * that the request may wait for the lock.
     */
    public ClientOptions operationTimeoutMs(long value) {
        operationTimeoutMs = requirePositive(value, "operationTimeoutMs");
        return this;
    }

    /**
     * How long the client waits for one replica before it also asks another, in milliseconds; default 3,000. A late
     * response from the first replica is still accepted. A lock request gets its wait time on top of this timeout, and
     * a request with a large body gets extra time for the upload.
     *
     * <p>If a replica has stopped responding to all calls, the client probes another replica sooner: after 300 ms or
     * twice the recent response time, whichever is longer. It sends only one call as the probe, and the other calls
     * follow if that call succeeds.
     */
    public ClientOptions attemptTimeoutMs(long value) {
        attemptTimeoutMs = requirePositive(value, "attemptTimeoutMs");
        return this;
    }

    /** The longest pause between two attempts, in milliseconds; default 2,000. A value below 50 counts as 50. */
    public ClientOptions maxBackoffMs(long value) {
        maxBackoffMs = requirePositive(value, "maxBackoffMs");
        return this;
    }

    /**
     * How long a call waits for a connection to a replica before it abandons the attempt, in milliseconds. For a WebSocket
     * {@link #channel(boolean) channel}, the default is 1,000 ms, and the channel keeps connecting in the background after the timeout. For
     * an HTTP connection, the default is half of {@link #operationTimeoutMs}, but at least 1,000 ms.
     */
    public ClientOptions connectTimeoutMs(int value) {
        connectTimeoutMs = (int) requirePositive(value, "connectTimeoutMs");
        isConnectTimeoutSet = true;
        return this;
    }

    /**
     * Maximum number of HTTP connections to one replica for ordinary calls, as opposed to long polls; default 16. Not used by calls that
     * share a {@link #channel(boolean) channel}.
     */
    public ClientOptions maxConnections(int value) {
        maxConnections = checkedConnectionLimit(value, "maxConnections");
        return this;
    }

    /**
     * Maximum number of concurrent waiting calls (long polls, for example for locks) to one replica; default 1,024. A WebSocket
     * {@link #channel(boolean) channel} carries at most 896 waiting calls, even if this limit is higher.
     *
     * <p>When the limit is reached, a request for a free lock still succeeds at once. A request for a held lock cannot join the lock's
     * queue until another long poll ends, which can take 20 s.
     *
     * <p>Keep-alives do not count towards the limit. If the client uses HTTP instead of a channel, they have a separate limit of the same
     * size.
     */
    public ClientOptions maxWaitingCalls(int value) {
        maxWaitingCalls = checkedConnectionLimit(value, "maxWaitingCalls");
        return this;
    }

    /**
     * The maximum difference between the clock rates of the client and the cell, in percent: 0 to 50, default 16. It corresponds to the
     * cell's {@code clock.driftPercent}. The default is enough for clocks that are synchronized by chrony with its default settings. The
     * client treats leases as shorter by this percentage.
     */
    public ClientOptions driftPercent(int value) {
        if (value < 0 || value > 50) {
            throw new IllegalArgumentException("driftPercent must be 0 to 50, not " + value);
        }
        driftPercent = value;
        return this;
    }

    /**
     * Whether the client learns the cell's members and its leader; default true. Calls then go directly to the leader,
     * which saves a hop, and the client follows the cell when its replicas are replaced. If false, it uses only the
     * addresses given to {@link #of}. It then stays at the first of them that works, and returns there after a failure.
     * A client whose first address is an observer does the same.
     *
     * <p>If any configured address is {@code https}, the client ignores the {@code http} addresses that the cell
     * reports, unless they are configured too. To reach such a replica, map its address to an {@code https} address
     * with {@link #addressTranslator}.
     */
    public ClientOptions followLeader(boolean value) {
        followLeader = value;
        return this;
    }

    /**
     * Translates the address that the cell reports for a replica into one that this client can reach, for example with mapped
     * ports or through a tunnel; default: no translation. Called on the client's own thread, where it must not block or throw.
     * The addresses given to {@link #of} are not translated.
     */
    public ClientOptions addressTranslator(UnaryOperator<Address> value) {
        addressTranslator = value;
        return this;
    }

    /**
     * Whether all calls to a replica share one WebSocket connection, which is called a channel; default true. If false, or if the replica
     * has no channels, each waiting call needs its own HTTP connection.
     */
    public ClientOptions channel(boolean value) {
        channel = value;
        return this;
    }

    /**
     * Sets the source of each call's {@code traceparent} header (W3C Trace Context). The header is omitted by default, and whenever the
     * source returns null. The source runs on the calling thread, and must not block. The cell shows the trace id in its log, in error
     * responses, and with the holder of a lock.
     */
    public ClientOptions traceparentFrom(Supplier<@Nullable String> source) {
        traceparentSource = source;
        return this;
    }

    /**
     * The host name that others see on this client's sessions and locks; default: the operating system's host name. Pass an empty string to
     * send no name. The name is truncated to 64 characters, and any character other than visible ASCII becomes a question mark.
     */
    public ClientOptions host(String value) {
        host = MachineName.asHeader(value);
        return this;
    }

    Supplier<String> host() {
        String given = host;
        return given == null ? MachineName::get : () -> given;
    }

    /** Returns a snapshot of the settings that a running client needs. Later changes to these options do not affect the snapshot. */
    Settings settings() {
        return new Settings(
                addresses,
                token,
                operationTimeoutMs,
                attemptTimeoutMs,
                maxBackoffMs,
                driftPercent,
                followLeader,
                addressTranslator,
                cellId,
                cellChangeListener);
    }

    /** Returns a supplier of the calling thread's {@code traceparent} header. It supplies null if there is no header, or an invalid one. */
    Supplier<@Nullable String> traceparent() {
        Supplier<@Nullable String> source = traceparentSource;
        if (source == null) {
            return () -> null;
        }
        return () -> {
            AtomicReference<@Nullable String> suppliedHeader = new AtomicReference<>();
            UserCode.run("the source of the traceparent", () -> suppliedHeader.set(source.get()));
            String header = suppliedHeader.get();
            return header == null || TraceId.ofTraceparent(header) == null ? null : header;
        };
    }

    @Nullable
    Vertx vertx() {
        return vertx;
    }

    Tls tls() {
        return tls;
    }

    /** Returns the certificate, key and token files that the client reloads while it is open. */
    List<RenewedFiles<?>> credentialFiles() {
        List<RenewedFiles<?>> files = new ArrayList<>(tls.files());
        files.addAll(token.files());
        return files;
    }

    int connectTimeoutMs() {
        return connectTimeoutMs;
    }

    /**
     * Returns the timeout for opening an HTTP connection. The default is half of the operation timeout, which leaves the other half for the
     * request.
     */
    int httpConnectTimeoutMs() {
        long halfMs = Math.min(Integer.MAX_VALUE, operationTimeoutMs / 2);
        return isConnectTimeoutSet ? connectTimeoutMs : (int) Math.max(connectTimeoutMs, halfMs);
    }

    int maxConnections() {
        return maxConnections;
    }

    int maxWaitingCalls() {
        return maxWaitingCalls;
    }

    boolean channel() {
        return channel;
    }

    /** Checks a connection limit, and caps it at the number of TCP ports, because Vert.x allocates memory for the whole limit. */
    private static int checkedConnectionLimit(int value, String name) {
        return (int) Math.min(MAX_TCP_PORTS, requirePositive(value, name));
    }

    private static long requirePositive(long value, String name) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + " must be above 0, not " + value);
        }
        return Checked.waitMs(value);
    }
}
