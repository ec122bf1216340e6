package io.lockservice.server.checks;

import io.lockservice.replica.Message.Finding;
import io.lockservice.server.checks.Lookups.Host;
import io.lockservice.server.networks.Networks;
import io.lockservice.server.registry.HealthCheck;
import io.lockservice.server.registry.HealthCheck.Amount;
import io.lockservice.server.registry.HealthCheck.Kind;
import io.lockservice.text.HostAddress;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.NetUtil;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** Makes single attempts to check instances, each over new connections. Threading: the event loop of the checks. */
final class Prober {
    static final ProbeResult NOT_ALLOWED =
            new ProbeResult(Finding.NOT_ALLOWED, "no running replica has the address in checks.allowedNetworks");
    static final ProbeResult OUTSIDE = new ProbeResult(Finding.OUTSIDE, "the address is not in checks.allowedNetworks");
    static final ProbeResult LATE = new ProbeResult(Finding.LATE, "the replicas are too busy with other checks");

    private static final int MAX_ADDRESSES = 32;

    /** A replica forgets the addresses of a host that it has not checked for the time of so many attempts. */
    private static final int KEPT_ATTEMPTS = 3;

    /** How long an address may be silent before the next one is tried beside it. RFC 8305 recommends this time. */
    private static final long NEXT_ADDRESS_MS = 250;

    /** Resumed sessions save CPU time, and each takes some KB of heap. */
    private static final int TLS_SESSIONS = 256;

    /** Among the addresses of a host. One that could not be tried might have passed. */
    private static final List<Finding> PRECEDENCE =
            List.of(Finding.PASSED, Finding.UNABLE, Finding.FAILED, Finding.UNREACHED);

    private final EventLoop loop;
    private final Timeouts timeouts;
    private final Lookups lookups;
    private final Networks allowed;
    private final Map<Kind, SslContext> tls = new EnumMap<>(Kind.class);

    Prober(EventLoop loop, Timeouts timeouts, Lookups lookups, Networks allowed) {
        this.loop = loop;
        this.timeouts = timeouts;
        this.lookups = lookups;
        this.allowed = allowed;
    }

    /** The addresses to which an attempt connects, as far as they are known. */
    List<InetAddress> addresses(Host host) {
        List<InetAddress> known = host.addresses();
        return known == null
                ? List.of()
                : known.stream()
                        .filter(allowed::contains)
                        .distinct()
                        .limit(MAX_ADDRESSES)
                        .toList();
    }

    /**
     * Checks an instance. The check's timeout begins after the lookup, so that a slow DNS server takes none of it.
     *
     * @param mayOpen whether the attempt may have so many connections
     */
    Future<ProbeResult> probe(Host host, HealthCheck check, Map<String, String> headers, IntPredicate mayOpen) {
        if (allowed.isEmpty()) {
            return Future.succeededFuture(NOT_ALLOWED);
        } else if (HostAddress.problem(host.name()) != null) {
            return Future.succeededFuture(ProbeResult.failed("the address is neither an IP address nor a host name"));
        }
        // A follower checks only now and then, and the host may have moved in between.
        host.use(KEPT_ATTEMPTS * (check.get(Amount.INTERVAL_MS) + check.get(Amount.TIMEOUT_MS) + Lookups.WAIT_MS));
        if (addresses(host).isEmpty()) {
            // An answer that fails the instance counts only for the attempt that got it.
            host.forget();
        }
        return lookups.refresh(host)
                .compose(_ -> {
                    // The attempt connects to these very addresses, so a second DNS reply cannot lead elsewhere.
                    List<InetAddress> addresses = addresses(host);
                    if (addresses.isEmpty() || !mayOpen.test(addresses.size())) {
                        return Future.succeededFuture(addresses.isEmpty() ? withoutAddress(host) : LATE);
                    }
                    HttpHeaders all = new DefaultHttpHeaders();
                    all.set("Host", NetUtil.toSocketAddressString(host.name(), (int) check.get(Amount.PORT)));
                    all.set("User-Agent", "lockservice-check");
                    headers.forEach((name, value) -> all.set(name, value.strip()));
                    return new Attempt(check, all, addresses).start();
                })
                .map(result -> {
                    if (!result.equals(ProbeResult.PASSED)) {
                        host.doubt();
                    }
                    return result;
                });
    }

    private static ProbeResult withoutAddress(Host host) {
        List<InetAddress> known = host.addresses();
        if (known == null) {
            return ProbeResult.unable("DNS gives no answer for the host");
        } else if (known.isEmpty()) {
            return ProbeResult.unreached("DNS does not know the host");
        }
        return Networks.literal(host.name()) == null ? OUTSIDE : NOT_ALLOWED;
    }

    /** Passes as soon as one address passes. */
    private final class Attempt {
        private final HealthCheck check;
        private final HttpHeaders headers;
        private final List<InetAddress> addresses;
        private final Promise<ProbeResult> outcome = Promise.promise();
        private final List<ProbeResult> results = new ArrayList<>();
        private int started;

        Attempt(HealthCheck check, HttpHeaders headers, List<InetAddress> addresses) {
            this.check = check;
            this.headers = headers;
            this.addresses = addresses;
        }

        Future<ProbeResult> start() {
            long timeoutMs = check.get(Amount.TIMEOUT_MS);
            timeouts.after(timeoutMs, outcome.future(), () -> {
                results.add(ProbeResult.unreached("the check got no reply within " + timeoutMs + " ms"));
                end();
            });
            connect(0);
            return outcome.future();
        }

        private void connect(int index) {
            if (index != started
                    || index == addresses.size()
                    || outcome.future().isComplete()) {
                return;
            }
            started++;
            Future<ProbeResult> probe =
                    new Probe(check, headers).start(loop, addresses.get(index), this::secure, outcome.future());
            // The last address still has half of the timeout.
            long delayMs = Math.min(NEXT_ADDRESS_MS, check.get(Amount.TIMEOUT_MS) / 2 / addresses.size());
            if (started < addresses.size()) {
                timeouts.after(delayMs, probe, () -> connect(index + 1));
            }
            probe.onSuccess(result -> {
                // A machine without IPv6 must still find out that a host with both kinds of address is down.
                boolean lacksIpv6 = result.equals(Probe.NO_SOURCE)
                        && addresses.get(index) instanceof Inet6Address
                        && addresses.stream().anyMatch(Inet4Address.class::isInstance);
                results.add(lacksIpv6 ? Probe.NO_ROUTE : result);
                if (result.equals(ProbeResult.PASSED) || results.size() == addresses.size()) {
                    end();
                }
                connect(started);
            });
        }

        /** The reason does not depend on which address was faster. */
        private void end() {
            outcome.tryComplete(results.stream()
                    .min(Comparator.<ProbeResult>comparingInt(each -> PRECEDENCE.indexOf(each.finding()))
                            .thenComparing(ProbeResult::reason))
                    .orElseThrow());
        }

        private @Nullable SslHandler secure(Channel channel) {
            if (check.kind() != Kind.HTTPS && check.kind() != Kind.GRPCS) {
                return null;
            }
            // A server with several certificates chooses one by this name.
            String name = headers.get("Host").replaceFirst(":[0-9]*$", "").replaceAll("[\\[\\]]|\\.$", "");
            SslHandler handler = tls.computeIfAbsent(check.kind(), Prober::anyCertificate)
                    .newHandler(channel.alloc(), name, (int) check.get(Amount.PORT));
            handler.setHandshakeTimeoutMillis(0);
            if (Networks.literal(name) == null) {
                askFor(name, handler.engine());
            }
            return handler;
        }
    }

    /** By itself, Java sends only a name that has a dot. */
    private static void askFor(String serverName, SSLEngine engine) {
        try {
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(serverName)));
            engine.setSSLParameters(parameters);
        } catch (IllegalArgumentException invalid) {
            // TLS cannot carry this name, so the server chooses its default certificate.
        }
    }

    /** Most instances have a certificate for their service, not for their address, and from an authority that the cell does not know. */
    private static SslContext anyCertificate(Kind kind) {
        try {
            return SslContextBuilder.forClient()
                    .sslProvider(SslProvider.JDK)
                    .trustManager(InsecureTrustManagerFactory.INSTANCE)
                    .endpointIdentificationAlgorithm(null)
                    .sessionCacheSize(TLS_SESSIONS)
                    .applicationProtocolConfig(
                            kind == Kind.HTTPS
                                    ? ApplicationProtocolConfig.DISABLED
                                    : new ApplicationProtocolConfig(
                                            ApplicationProtocolConfig.Protocol.ALPN,
                                            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                                            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                                            ApplicationProtocolNames.HTTP_2))
                    .build();
        } catch (SSLException broken) {
            throw new UncheckedIOException(broken);
        }
    }
}
