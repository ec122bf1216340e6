package io.lockservice.server.http;

import static io.lockservice.settings.Setting.FILES_MAX_CONTENT_BYTES;
import static io.lockservice.settings.Setting.HTTP_MAX_BODY_BYTES;
import static io.lockservice.settings.Setting.HTTP_MAX_CONNECTIONS;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.check.Check;
import io.lockservice.server.driver.ReplicaCalls;
import io.lockservice.server.http.channel.ChannelSettings;
import io.lockservice.server.http.channel.Channels;
import io.lockservice.server.http.connection.BodyReader;
import io.lockservice.server.http.connection.Connections;
import io.lockservice.server.http.connection.HttpCarrier;
import io.lockservice.server.http.console.ConsoleResource;
import io.lockservice.server.http.exchange.Carrier;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.exchange.Resource;
import io.lockservice.server.http.exchange.ServerContext;
import io.lockservice.server.http.exchange.TraceLog;
import io.lockservice.server.http.exchange.Waits;
import io.lockservice.server.http.json.SentEvent;
import io.lockservice.server.http.resource.AclCheckResource;
import io.lockservice.server.http.resource.AclRulesResource;
import io.lockservice.server.http.resource.AclsResource;
import io.lockservice.server.http.resource.CellHistory;
import io.lockservice.server.http.resource.CellResource;
import io.lockservice.server.http.resource.ChannelResource;
import io.lockservice.server.http.resource.DiscoveryResource;
import io.lockservice.server.http.resource.EventsResource;
import io.lockservice.server.http.resource.FilesResource;
import io.lockservice.server.http.resource.HandlesResource;
import io.lockservice.server.http.resource.HealthResource;
import io.lockservice.server.http.resource.LocksResource;
import io.lockservice.server.http.resource.MetricsResource;
import io.lockservice.server.http.resource.NodesResource;
import io.lockservice.server.http.resource.OpenApiResource;
import io.lockservice.server.http.resource.ProblemsResource;
import io.lockservice.server.http.resource.QuotasResource;
import io.lockservice.server.http.resource.SequencersResource;
import io.lockservice.server.http.resource.ServiceMetrics;
import io.lockservice.server.http.resource.ServicesResource;
import io.lockservice.server.http.resource.SessionsResource;
import io.lockservice.server.http.resource.TransactionsResource;
import io.lockservice.server.http.resource.WhoamiResource;
import io.lockservice.server.registry.ServiceView;
import io.lockservice.server.security.Identity;
import io.lockservice.server.security.ReplicaQuotas;
import io.lockservice.server.security.StrictAclsWarning;
import io.lockservice.server.security.WithoutProof;
import io.lockservice.settings.MemoryBudget;
import io.lockservice.settings.Settings;
import io.lockservice.share.FairLimiter;
import io.lockservice.share.ReplyMemory;
import io.lockservice.share.Tenant;
import io.lockservice.text.HostPort;
import io.lockservice.text.ListenFailure;
import io.netty.handler.codec.http.ContentLengthNotAllowedException;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.codec.http.TransferEncodingNotAllowedException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http1ServerConfig;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP/JSON server of a replica. It finds the resource by the path exactly as sent, because normalizing the path
 * would change the names in it.
 *
 * <p>Threading: {@link #start} and {@link #close} can be called on any thread. Everything else runs on the event loop
 * on which the server was started, which must be that of the services and of the replica's callbacks.
 */
public final class HttpApi {
    private static final Logger LOG = System.getLogger(HttpApi.class.getName());
    private static final MemoryBudget HEAP =
            new MemoryBudget(Runtime.getRuntime().maxMemory());
    private static final int MAX_LINE_BYTES = 16 << 10;
    private static final int MAX_HEADER_BYTES = 16 << 10;

    /** The longest silence of a request that waits: {@code waitMs} and the client's timeout, up to a minute each. */
    private static final int MAX_SILENCE_MS = 120_000;

    private static final int MAX_SWEEP_MS = 1_000;
    private static final String API = "/v1/";
    private static final String CHANNEL = "/v1/channel";
    private static final String HEALTH = "/health";
    private static final String PROBLEMS = "/problems";
    private static final String DESCRIPTION = "/openapi.yaml";
    private static final String ROOT = "/";

    private final HttpSettings settings;
    private final BodyReader bodies;

    private final ReplyMemory replies = new ReplyMemory(HEAP.replyBytes());
    private final Connections connections;
    private final HttpMetrics metrics;
    private final ServerContext shared;
    private final Channels channels;
    private final Origins origins;
    private final WithoutProof withoutProof;
    private final FairLimiter places;
    private final FairLimiter room = new FairLimiter(HEAP.bodyBytes());
    private final HttpDate date = new HttpDate(System::currentTimeMillis);

    /** The resources, by the beginning of their paths. */
    final Map<String, Resource> resources;

    private volatile @Nullable HttpServer server;
    private volatile @Nullable Runnable stopSweeping;
    private volatile @Nullable Context loop;

    /** A server for the {@code replica}. Call {@link #start} to open it. */
    public HttpApi(HttpSettings settings, ReplicaCalls replica, HttpMetrics metrics, ServiceView services) {
        this(settings, ChannelSettings.DEFAULT, replica, metrics, services);
    }

    /** Same as the public constructor, with other limits for channels. */
    HttpApi(
            HttpSettings settings,
            ChannelSettings channelSettings,
            ReplicaCalls replica,
            HttpMetrics metrics,
            ServiceView services) {
        Settings values = settings.values();
        HttpSettings.Timeouts timeouts = settings.timeouts();
        this.settings = settings;
        this.metrics = metrics;
        this.origins = new Origins(settings.allowedOrigins());
        this.withoutProof = new WithoutProof(settings.callers().canProve(), System::nanoTime);
        this.bodies = new BodyReader(room, timeouts.bodyMs(), System::nanoTime);
        this.places = new FairLimiter(maxConnections());
        this.connections = new Connections(
                places,
                new Http1ServerConfig().setMaxInitialLineLength(MAX_LINE_BYTES).setMaxHeaderSize(MAX_HEADER_BYTES),
                new FairLimiter(HEAP.headBytes()),
                timeouts.bodyMs(),
                timeouts.idleMs(),
                System::nanoTime);
        this.shared = new ServerContext(
                settings.cell(),
                settings.replica(),
                replica,
                values.getInt(HTTP_MAX_BODY_BYTES),
                values.getInt(FILES_MAX_CONTENT_BYTES),
                new ReplicaQuotas(values, System::nanoTime, metrics::quotaExceeded),
                metrics,
                settings.audit(),
                new TraceLog(System::nanoTime, line -> LOG.log(Level.INFO, line)),
                identity -> settings.callers().accept(identity, System.currentTimeMillis()),
                new Waits());
        this.channels = new Channels(
                channelSettings,
                timeouts.bodyMs(),
                shared,
                this::answer,
                new Channels.Rooms(room, replies),
                metrics,
                System::nanoTime);
        Map<String, FairLimiter> limits = Map.of(
                HTTP_MAX_CONNECTIONS.key(),
                places,
                "bodyBytes",
                room,
                "replyBytes",
                replies.shares(),
                "channelRequestBytes",
                channels.roomOf(false),
                "channelKeepAliveBytes",
                channels.roomOf(true));
        this.resources = Map.ofEntries(
                Map.entry("/v1/sessions", new SessionsResource(settings.cell(), settings::url, replica)),
                Map.entry("/v1/locks", new LocksResource(settings.cell())),
                Map.entry("/v1/sequencers", new SequencersResource()),
                Map.entry("/v1/files", new FilesResource()),
                Map.entry("/v1/nodes", new NodesResource()),
                Map.entry("/v1/acls", new AclsResource()),
                Map.entry("/v1/acl-rules", new AclRulesResource()),
                Map.entry("/v1/acl-check", new AclCheckResource(settings.callers(), settings.replica(), withoutProof)),
                Map.entry("/v1/handles", new HandlesResource()),
                Map.entry("/v1/txn", new TransactionsResource()),
                Map.entry("/v1/events", new EventsResource()),
                Map.entry("/v1/services", new ServicesResource(services, settings.cell(), settings.checkNetworks())),
                Map.entry("/v1/discovery", new DiscoveryResource(services)),
                Map.entry(
                        "/v1/cell",
                        new CellResource(
                                settings.cell(),
                                settings.version(),
                                settings.callers(),
                                values,
                                new CellHistory(settings.replica(), metrics::history),
                                replica::status)),
                Map.entry("/v1/quotas", new QuotasResource(shared, values, settings.callers(), limits)),
                Map.entry("/v1/whoami", new WhoamiResource()),
                Map.entry(CHANNEL, new ChannelResource(channels)),
                Map.entry(HEALTH, new HealthResource(replica)),
                Map.entry(
                        "/metrics",
                        new MetricsResource(
                                metrics::text, new ServiceMetrics(services, settings.cell(), settings.replica()))),
                Map.entry(PROBLEMS, new ProblemsResource()),
                Map.entry(DESCRIPTION, new OpenApiResource()),
                Map.entry(ROOT, new ConsoleResource()),
                Map.entry(ConsoleResource.PATH, new ConsoleResource()));
    }

    /** What the clients of other ports share with those of this one. Only for the event loop of the replica. */
    public record Limits(
            ReplicaQuotas quotas,
            FairLimiter connections,
            FairLimiter requests,
            ReplyMemory replies,
            WithoutProof withoutProof) {}

    /** See {@link Limits}. */
    public Limits limits() {
        return new Limits(shared.quotas(), places, room, replies, withoutProof);
    }

    /** Starts to listen. Fails if the port cannot be bound. */
    public Future<HttpApi> start(Vertx vertx) {
        Promise<HttpApi> started = Promise.promise();
        Context context = vertx.getOrCreateContext();
        context.runOnContext(here -> {
            HttpServer opening = vertx.createHttpServer(options());
            server = opening;
            long sweepMs =
                    Math.max(1, Math.min(MAX_SWEEP_MS, settings.timeouts().bodyMs() / 4));
            StrictAclsWarning closing = new StrictAclsWarning(settings.callers());
            long timer = vertx.setPeriodic(sweepMs, tick -> {
                closing.look(shared.replica().status());
                bodies.sweep();
                connections.sweep();
                shared.waits().sweep();
                channels.sweep();
                refreshCallers(vertx);
            });
            stopSweeping = () -> vertx.cancelTimer(timer);
            loop = context;
            opening.connectionHandler(connections::opened)
                    .requestHandler(dispatch(router(vertx)))
                    .invalidRequestHandler(this::handleInvalid)
                    .listen()
                    .map(this)
                    .recover(this::couldNotListen)
                    .onComplete(started);
        });
        return started.future();
    }

    /** Reads files with proofs again, in a worker thread. Vert.x runs one such task of a context after the other. */
    private void refreshCallers(Vertx vertx) {
        if (!settings.callers().haveFiles()) {
            return;
        }
        Callable<Void> refresh = () -> {
            settings.callers().refresh();
            return null;
        };
        vertx.executeBlocking(refresh)
                .onSuccess(read -> shared.waits().sweep())
                .onFailure(failed -> LOG.log(Level.WARNING, "could not read new tokens", failed));
    }

    /** The port on which the server listens. Valid only after {@link #start} has succeeded. */
    public int actualPort() {
        HttpServer open = server;
        return open == null ? -1 : open.actualPort();
    }

    /** The URL for clients that reach this machine as {@code host}. Valid only after {@link #start} has succeeded. */
    public String url(String host) {
        return HostPort.url(settings.tls() != null, host, actualPort());
    }

    /**
     * Closes the server and all connections. Channels are closed first, so that their clients switch to another
     * replica.
     */
    public Future<Void> close() {
        Runnable stop = stopSweeping;
        if (stop != null) {
            stop.run();
        }
        HttpServer open = server;
        Context on = loop;
        if (open == null || on == null) {
            return Future.succeededFuture();
        }
        Promise<Void> told = Promise.promise();
        on.runOnContext(here -> channels.close().onComplete(told));
        return told.future().transform(done -> open.close());
    }

    private Future<HttpApi> couldNotListen(Throwable cause) {
        String message =
                ListenFailure.message(settings.host(), settings.port(), "HTTP", String.valueOf(cause.getMessage()));
        return close().transform(closed -> Future.failedFuture(new IOException(message, cause)));
    }

    private int maxConnections() {
        return Math.min(settings.values().getInt(HTTP_MAX_CONNECTIONS), HEAP.connections());
    }

    private HttpServerOptions options() {
        HttpServerOptions options = new HttpServerOptions()
                .setHost(settings.host())
                .setPort(settings.port())
                // The limits here are per request and per connection.
                // HTTP/2 would allow many requests on one connection.
                .setHttp2ClearTextEnabled(false)
                .setPerMessageWebSocketCompressionSupported(false)
                .setPerFrameWebSocketCompressionSupported(false)
                .setWebSocketSubProtocols(List.of(ChannelResource.PROTOCOL))
                // Larger than a message may be, so that a message slightly above the limit gets a proper refusal.
                .setMaxWebSocketFrameSize(2 * ChannelSettings.MAX_MESSAGE_BYTES)
                .setWebSocketClosingTimeout(ChannelSettings.CLOSING_SECONDS)
                .setHandle100ContinueAutomatically(false);
        options.setTcpKeepAlive(true);
        options.setTcpNoDelay(true);
        // A last resort against clients that do not read their replies. Longer than any wait, because a waiting request
        // is silent, too.
        options.setIdleTimeout((int) (settings.timeouts().idleMs() + MAX_SILENCE_MS));
        options.setIdleTimeoutUnit(TimeUnit.MILLISECONDS);
        if (settings.tls() != null) {
            Https.enable(options, settings.tls(), maxConnections());
        }
        return options;
    }

    /**
     * The router serves the pages, the health checks and the metrics. Requests of the API bypass it: it wraps each one, which costs
     * memory, and would also wrap the WebSocket of a channel. So do requests whose target is not a path, because the router would end
     * their reply before ours is ready.
     */
    private Handler<HttpServerRequest> dispatch(Router router) {
        return request -> {
            if (request.uri().startsWith(API) || !request.uri().startsWith("/")) {
                handle(request);
            } else {
                router.handle(request);
            }
        };
    }

    /**
     * Passes every request to {@link #handle}, also one whose path the router refuses. The router would normalize the path, while
     * {@link #resource} needs it as sent.
     */
    private Router router(Vertx vertx) {
        Router router = Router.router(vertx);
        router.route().handler(routed -> handle(routed.request()));
        router.errorHandler(HttpResponseStatus.BAD_REQUEST.code(), routed -> handle(routed.request()));
        router.errorHandler(HttpResponseStatus.NOT_FOUND.code(), routed -> handle(routed.request()));
        return router;
    }

    private void handle(HttpServerRequest request) {
        if (connections.isEnding(request.connection())) {
            return;
        }
        begin(request);
        HttpCarrier carrier =
                new HttpCarrier(request, connections.own(request.connection()), bodies, replies, connection -> {
                    bodies.answered(request);
                    return connections.becameChannel(connection);
                });
        Exchange exchange = new Exchange(carrier, shared);
        exchange.guard(() -> {
            carrier.checkHeaders();
            if (!needsIdentity(exchange)) {
                takeHead(request, carrier);
                if (isHealthCheck(exchange)
                        || !connections.isSpare(request.connection())
                        || admit(request, carrier, exchange)) {
                    answer(exchange);
                }
                return;
            }
            @Nullable String authorization = exchange.header("Authorization");
            @Nullable Identity caller = settings.callers().identify(authorization, request.sslSession());
            if (caller == null) {
                takeHead(request, carrier);
                checkFirst(request, carrier, exchange, String.valueOf(authorization));
            } else {
                identified(request, carrier, exchange, caller);
            }
        });
        noteEnd(carrier, request);
    }

    private void identified(HttpServerRequest request, HttpCarrier carrier, Exchange exchange, Identity caller) {
        exchange.by(caller);
        carrier.by(caller.inCell());
        takeHead(request, carrier);
        if (!admit(request, carrier, exchange)) {
            return;
        }
        if (caller.proof() == Identity.Proof.NONE && request.authority() != null) {
            settings.hostNames().check(request.authority().host());
        }
        countWithoutProof(carrier, caller);
        answer(exchange);
    }

    /** Takes room for long headers from the share of the caller, as far as that is known by now. */
    private void takeHead(HttpServerRequest request, HttpCarrier carrier) {
        if (!bodies.takeHead(request, carrier.tenant(), isUrgent(request))) {
            throw new ProblemException(BodyReader.NO_ROOM);
        }
    }

    /** Whether the request may use a reserve. */
    private static boolean isUrgent(HttpServerRequest request) {
        return request.method().equals(HttpMethod.DELETE)
                || SessionsResource.isKeepAlive(request.method(), String.valueOf(request.path()));
    }

    /** Finds a place for the connection in the share of the caller. If there is none, throws the refusal or closes the connection. */
    private boolean admit(HttpServerRequest request, HttpCarrier carrier, Exchange exchange) {
        if (connections.admit(request.connection(), carrier.tenant(), isUrgent(request))) {
            if (connections.isOfReserve(request.connection())
                    && carrier.tenant().kind() != Tenant.Kind.OPERATOR) {
                carrier.leaveReserve();
            }
            return true;
        }
        if (String.valueOf(exchange.header("Accept")).contains(SentEvent.STREAM_TYPE)) {
            // A browser's EventSource opens a broken stream again, but never one that was refused.
            request.connection().close();
            return false;
        }
        throw carrier.tooManyConnections();
    }

    /** Checks a token in a worker thread, while the body of the request waits. */
    private void checkFirst(HttpServerRequest request, HttpCarrier carrier, Exchange exchange, String authorization) {
        request.pause();
        Callable<Identity> check = () -> settings.callers().check(authorization);
        Check.present(Vertx.currentContext(), "an event loop")
                .executeBlocking(check)
                .onComplete(checked -> {
                    exchange.guard(() -> {
                        if (checked.failed()) {
                            throw checked.cause() instanceof RuntimeException refused
                                    ? refused
                                    : new IllegalStateException(checked.cause());
                        }
                        // Nothing would end a watch of a client that has left meanwhile.
                        if (!carrier.isOver()) {
                            identified(request, carrier, exchange, checked.result());
                        }
                    });
                    noteEnd(carrier, request);
                    carrier.resume();
                });
    }

    /**
     * Probes, explanations, the description and the files of the console are for everybody, and browsers send no proof with
     * the OPTIONS before a request.
     */
    private static boolean needsIdentity(Exchange exchange) {
        return !isHealthCheck(exchange)
                && !exchange.path().startsWith(PROBLEMS + "/")
                && !exchange.path().startsWith(ConsoleResource.PATH + "/")
                && !exchange.path().equals(DESCRIPTION)
                && !exchange.path().equals(ROOT)
                && !exchange.method().equals(HttpMethod.OPTIONS);
    }

    private static boolean isHealthCheck(Exchange exchange) {
        return exchange.path().startsWith(HEALTH + "/");
    }

    /** Answers a request of {@code caller} that does not come from the server of {@link #start}. */
    void answer(Carrier carrier, Identity caller) {
        Exchange exchange = new Exchange(carrier, shared);
        exchange.by(caller);
        countWithoutProof(carrier, caller);
        exchange.guard(() -> answer(exchange));
    }

    private void countWithoutProof(Carrier carrier, Identity caller) {
        if (withoutProof.counts(caller)) {
            withoutProof.count(carrier.from(), carrier.headers().get(HttpHeaders.USER_AGENT));
        }
    }

    private void answer(Exchange exchange) {
        exchange.checkHeaders();
        Resource resource = resource(exchange);
        resource.count(exchange);
        resource.handle(exchange);
    }

    private void begin(HttpServerRequest request) {
        connections.begin(request.connection());
        long startNanos = System.nanoTime();
        HttpServerResponse response = request.response();
        response.putHeader(HttpHeaders.DATE, date.now());
        origins.answer(request);
        Handler<Void> over = ended -> {
            bodies.answered(request);
            connections.end(request.connection());
            int status = response.headWritten() ? response.getStatusCode() : HttpMetrics.NO_REPLY;
            metrics.ended(request.method(), status, System.nanoTime() - startNanos);
        };
        response.endHandler(over);
        // Vert.x calls only this handler if the client leaves before the end of the reply.
        response.exceptionHandler(cause -> {
            if (cause instanceof HttpClosedException) {
                over.handle(null);
            }
        });
    }

    private void noteEnd(HttpCarrier carrier, HttpServerRequest request) {
        if (carrier.endsConnection()) {
            connections.ending(request.connection());
        }
    }

    private Resource resource(Exchange exchange) {
        String path = exchange.path();
        int end = path.indexOf('/', 1);
        if (path.startsWith("/v1/")) {
            end = path.indexOf('/', "/v1/".length());
        }
        int resourceEnd = end < 0 ? path.length() : end;
        Resource resource = resources.get(path.substring(0, resourceEnd));
        if (resource == null) {
            throw new ProblemException(
                    ProblemCode.NOT_FOUND, "there is no such resource; GET /openapi.yaml describes all of them");
        }
        exchange.resourceEndsAt(resourceEnd);
        return resource;
    }

    /** Replies to a request that the HTTP codec could not parse. Vert.x closes the connection after the reply. */
    private void handleInvalid(HttpServerRequest request) {
        if (connections.isEnding(request.connection())) {
            return;
        }
        begin(request);
        Throwable cause = request.decoderResult().cause();
        HttpCarrier carrier = new HttpCarrier(
                request, connections.own(request.connection()), bodies, replies, connections::becameChannel);
        Exchange exchange = new Exchange(carrier, shared);
        exchange.guard(() -> {
            if (cause instanceof TooLongHttpLineException) {
                throw new ProblemException(
                        ProblemCode.URI_TOO_LONG, "the first line of a request has at most 16 KiB; this has more");
            }
            if (cause instanceof TooLongHttpHeaderException) {
                throw new ProblemException(
                        ProblemCode.HEADERS_TOO_LARGE, "the headers have at most 16 KiB in all; these have more");
            }
            if (cause instanceof ContentLengthNotAllowedException
                    || cause instanceof TransferEncodingNotAllowedException) {
                throw carrier.unclearEnd();
            }
            carrier.checkEnd();
            throw new ProblemException(ProblemCode.BAD_REQUEST, "this is not a valid HTTP/1.1 request");
        });
        noteEnd(carrier, request);
    }
}
