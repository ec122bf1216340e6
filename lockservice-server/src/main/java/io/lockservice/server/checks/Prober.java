package io.lockservice.server.checks;

import io.lockservice.server.networks.Networks;
import io.lockservice.server.registry.HealthCheck;
import io.lockservice.server.registry.HealthCheck.Amount;
import io.lockservice.server.registry.HealthCheck.Kind;
import io.netty.channel.ConnectTimeoutException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpConnectOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.ConnectOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.SocketAddress;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLException;

/** Makes single attempts to check instances, each over a new connection. Threading: the event loop of the checks. */
final class Prober {
    /** A check sends no secret and reads only a status. Most instances have a certificate for their service, not for their address. */
    private static final ClientSSLOptions ANY_CERTIFICATE =
            new ClientSSLOptions().setTrustAll(true).setHostnameVerificationAlgorithm("");

    private final Vertx vertx;
    private final Networks allowed;
    private final NetClient tcp;
    private final HttpClientAgent http;

    /** One lookup serves all attempts for a host, so that a slow DNS server does not pile them up. */
    private final Map<String, Future<InetAddress[]>> lookups = new HashMap<>();

    Prober(Vertx vertx, Networks allowed) {
        this.vertx = vertx;
        this.allowed = allowed;
        this.tcp = vertx.createNetClient();
        this.http = vertx.createHttpClient(new HttpClientOptions().setVerifyHost(false));
    }

    /** Checks the instance at {@code host}. The future succeeds within the check's timeout. */
    Future<ProbeResult> probe(String host, HealthCheck check) {
        Promise<ProbeResult> outcome = Promise.promise();
        long timer = vertx.setTimer(check.get(Amount.TIMEOUT_MS), late -> outcome.tryComplete(late(check)));
        resolve(host)
                .compose(addresses -> connect(host, addresses, check, outcome.future()))
                .otherwise(cause -> failure(cause, check))
                .onSuccess(outcome::tryComplete);
        return outcome.future().andThen(over -> vertx.cancelTimer(timer));
    }

    private Future<InetAddress[]> resolve(String host) {
        InetAddress literal = Networks.literal(host);
        if (literal != null) {
            return Future.succeededFuture(new InetAddress[] {literal});
        }
        Future<InetAddress[]> lookup = lookups.computeIfAbsent(
                host, none -> vertx.executeBlocking(() -> InetAddress.getAllByName(host), false));
        return lookup.andThen(over -> lookups.remove(host, lookup));
    }

    /** Connects to the very address that was found to be allowed, so that a second DNS reply cannot lead elsewhere. */
    private Future<ProbeResult> connect(String host, InetAddress[] addresses, HealthCheck check, Future<?> over) {
        InetAddress address =
                Arrays.stream(addresses).filter(allowed::contains).findFirst().orElse(null);
        if (address == null || over.isComplete()) {
            return Future.succeededFuture(ProbeResult.unreached("the address is not in checks.allowedNetworks"));
        }
        int port = (int) check.get(Amount.PORT);
        int timeoutMs = (int) check.get(Amount.TIMEOUT_MS);
        SocketAddress server = SocketAddress.inetSocketAddress(new InetSocketAddress(address, port));
        if (check.kind() == Kind.TCP) {
            return tcp.connect(new ConnectOptions().setRemoteAddress(server).setTimeout(timeoutMs))
                    .map(socket -> {
                        socket.exceptionHandler(afterTheOutcome -> {}).close();
                        return ProbeResult.PASSED;
                    });
        }
        boolean isTls = check.kind() == Kind.HTTPS;
        HttpConnectOptions options = new HttpConnectOptions()
                .setServer(server)
                .setHost(host)
                .setPort(port)
                .setSsl(isTls)
                .setSslOptions(isTls ? ANY_CERTIFICATE : null)
                .setConnectTimeout(timeoutMs);
        return http.connect(options).compose(connection -> {
            over.onComplete(ended -> connection.close());
            return get(connection, check.path());
        });
    }

    /** Only the status counts. The request fails if the connection does, so the handlers of exceptions have nothing to do. */
    private static Future<ProbeResult> get(HttpClientConnection connection, String path) {
        connection.exceptionHandler(alsoOfTheRequest -> {});
        return connection
                .request(new RequestOptions().setURI(path).putHeader("User-Agent", "lockservice-check"))
                .compose(request ->
                        request.exceptionHandler(alsoOfTheResponse -> {}).send())
                .map(response -> {
                    response.exceptionHandler(afterTheOutcome -> {});
                    int status = response.statusCode();
                    return status / 100 == 2 ? ProbeResult.PASSED : ProbeResult.failed("the check got HTTP " + status);
                });
    }

    private static ProbeResult late(HealthCheck check) {
        return ProbeResult.unreached("the check got no reply within " + check.get(Amount.TIMEOUT_MS) + " ms");
    }

    /** The messages of exceptions can quote what the instance has sent, so none is passed on. */
    private static ProbeResult failure(Throwable cause, HealthCheck check) {
        if (cause instanceof ConnectTimeoutException) {
            return late(check);
        } else if (cause instanceof UnknownHostException) {
            return ProbeResult.unreached("DNS does not know the host");
        } else if (cause instanceof ConnectException) {
            return ProbeResult.unreached("the connection of the check was refused");
        } else if (cause instanceof SSLException) {
            return ProbeResult.unreached("the TLS handshake of the check failed");
        }
        return ProbeResult.unreached("the connection of the check failed, or the reply was not HTTP");
    }
}
