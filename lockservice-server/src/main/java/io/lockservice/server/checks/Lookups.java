package io.lockservice.server.checks;

import io.lockservice.server.networks.Networks;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.resolver.HostsFileEntriesProvider;
import io.netty.resolver.ResolvedAddressTypes;
import io.netty.resolver.dns.DnsErrorCauseException;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.DnsNameResolverException;
import io.netty.resolver.dns.DnsQueryLifecycleObserver;
import io.netty.resolver.dns.NoopDnsCache;
import io.netty.resolver.dns.NoopDnsCnameCache;
import io.netty.util.concurrent.FutureListener;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the addresses of hosts in the hosts file and in DNS. No lookup waits for another one. Threading: the event loop of the checks. */
final class Lookups {
    /** After this time an attempt goes on with what is known. The lookup continues, for the next attempt. */
    static final long WAIT_MS = 1_000;

    /** How long an answer is used again while the attempts pass. Java's own resolver keeps one as long. */
    private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long HOSTS_FILE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final Pattern NDOTS = Pattern.compile("\\sndots:([0-9]{1,9})");

    private final EventLoop loop;
    private final Timeouts timeouts;
    private final Supplier<DnsNameResolverBuilder> configuration;
    private final Map<String, Lookup> open = new HashMap<>();
    private @Nullable DnsNameResolver resolver;
    private @Nullable HostsFileEntriesProvider hostsFile;
    private long hostsFileNanos;

    /** What this replica knows about the host of one instance. */
    static final class Host {
        private final String name;
        private @Nullable List<InetAddress> addresses;
        private long validUntilNanos = System.nanoTime();
        private long keptUntilNanos = validUntilNanos;

        Host(String name) {
            this.name = name;
        }

        String name() {
            return name;
        }

        /** The host may have moved, so the next attempt asks DNS again. */
        void doubt() {
            validUntilNanos = System.nanoTime();
        }

        void forget() {
            addresses = null;
            doubt();
        }

        /** Begins an attempt. Unless the next one begins within {@code keepMs}, it does not get what this one has found. */
        void use(long keepMs) {
            long nowNanos = System.nanoTime();
            if (nowNanos - keptUntilNanos >= 0) {
                forget();
            }
            keptUntilNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(keepMs);
        }

        /** The last answer. Empty if the host does not exist, and null if there has been no answer. */
        @Nullable
        List<InetAddress> addresses() {
            return addresses;
        }
    }

    /** {@code configuration} names the DNS servers and search domains. */
    Lookups(EventLoop loop, Timeouts timeouts, Supplier<DnsNameResolverBuilder> configuration) {
        this.loop = loop;
        this.timeouts = timeouts;
        this.configuration = configuration;
    }

    /** The configuration of this machine. */
    static DnsNameResolverBuilder ofMachine() {
        String file;
        try {
            file = Files.readString(Path.of("/etc/resolv.conf"), StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            file = "";
        }
        return new DnsNameResolverBuilder()
                .ndots(ndots(file + "\noptions " + System.getenv().getOrDefault("RES_OPTIONS", "")));
    }

    /** At least 1. With the 0 that Docker sets, Netty would skip the search domains, which other programs still try. */
    static int ndots(String resolvConf) {
        return resolvConf
                .lines()
                .filter(line -> line.startsWith("options"))
                .flatMap(line -> NDOTS.matcher(line).results())
                .mapToInt(found -> Math.max(1, Integer.parseInt(found.group(1))))
                .reduce(1, (_, later) -> later);
    }

    /** Updates the addresses of {@code host}. They stay as they are if DNS is slow or broken, which is not the fault of the instance. */
    Future<Void> refresh(Host host) {
        if (System.nanoTime() - host.validUntilNanos < 0) {
            return Future.succeededFuture();
        }
        String name = host.name.toLowerCase(Locale.ROOT);
        InetAddress literal = Networks.literal(name);
        List<InetAddress> listed = literal == null ? inHostsFile(name) : List.of(literal);
        if (!listed.isEmpty()) {
            host.addresses = listed;
            return Future.succeededFuture();
        }
        Lookup lookup = open.computeIfAbsent(name, _ -> new Lookup());
        boolean isNew = lookup.hosts.isEmpty();
        lookup.hosts.add(host);
        if (isNew) {
            timeouts.after(WAIT_MS, lookup.waited.future(), lookup.waited::tryComplete);
            FutureListener<List<InetAddress>> answered = answer -> {
                open.remove(name);
                lookup.end(answer.getNow(), answer.cause());
            };
            ask(name).addListener(answered);
        }
        return lookup.waited.future();
    }

    /** The addresses of a host, however long DNS takes. Empty if it has none, or DNS is broken. */
    Future<List<InetAddress>> find(String name) {
        Host host = new Host(name);
        Future<Void> waited = refresh(host);
        Lookup lookup = open.get(name.toLowerCase(Locale.ROOT));
        return (lookup == null ? waited : lookup.ended.future())
                .map(_ -> Objects.requireNonNullElse(host.addresses, List.of()));
    }

    /** One lookup serves all instances on a host, so that a slow DNS server does not pile them up. */
    private static final class Lookup {
        final Set<Host> hosts = new HashSet<>();
        final Promise<Void> waited = Promise.promise();
        final Promise<Void> ended = Promise.promise();
        boolean hasMetError;

        void end(@Nullable List<InetAddress> found, @Nullable Throwable failure) {
            boolean isUnknown = !hasMetError
                    && failure != null
                    && failure.getCause() instanceof DnsErrorCauseException error
                    && error.getCode().equals(DnsResponseCode.NXDOMAIN);
            for (Host each : hosts) {
                if (isUnknown) {
                    each.addresses = List.of();
                } else if (found != null) {
                    // After an error, one kind of address may be missing.
                    List<InetAddress> kept = hasMetError && each.addresses != null ? each.addresses : List.of();
                    each.addresses = Stream.concat(
                                    found.stream(),
                                    kept.stream().filter(old -> found.stream().noneMatch(old.getClass()::isInstance)))
                            .toList();
                    each.validUntilNanos = System.nanoTime() + (hasMetError ? 0 : REUSE_NANOS);
                }
            }
            waited.tryComplete();
            ended.complete();
        }
    }

    /** After an error such as SERVFAIL, Netty goes on with the search domains, and reports only that the last name does not exist. */
    private final class Errors implements DnsQueryLifecycleObserver {
        private final String asked;

        Errors(DnsQuestion question) {
            asked = question.name();
        }

        @Override
        public DnsQueryLifecycleObserver queryNoAnswer(DnsResponseCode code) {
            note(!code.equals(DnsResponseCode.NOERROR) && !code.equals(DnsResponseCode.NXDOMAIN));
            return this;
        }

        @Override
        public void queryFailed(Throwable cause) {
            note(cause instanceof DnsNameResolverException);
        }

        private void note(boolean isError) {
            // The host is the question without its search domain.
            for (int end = asked.length(); isError && end > 0; end = asked.lastIndexOf('.', end - 1)) {
                Lookup lookup = open.get(asked.substring(0, end));
                if (lookup != null) {
                    lookup.hasMetError = true;
                }
            }
        }

        @Override
        public void queryWritten(InetSocketAddress server, ChannelFuture written) {}

        @Override
        public void queryCancelled(int queriesRemaining) {}

        @Override
        public DnsQueryLifecycleObserver queryRedirected(List<InetSocketAddress> servers) {
            return this;
        }

        @Override
        public DnsQueryLifecycleObserver queryCNAMEd(DnsQuestion question) {
            return this;
        }

        @Override
        public void querySucceed() {}
    }

    private io.netty.util.concurrent.Future<List<InetAddress>> ask(String name) {
        try {
            if (resolver == null) {
                resolver = configuration
                        .get()
                        .eventLoop(loop)
                        .datagramChannelFactory(NioDatagramChannel::new)
                        .socketChannelFactory(NioSocketChannel::new)
                        .resolvedAddressTypes(ResolvedAddressTypes.IPV4_PREFERRED)
                        .completeOncePreferredResolved(false)
                        // Netty would never read the file again.
                        .hostsFileEntriesResolver((_, _) -> null)
                        // Its cache can have the IPv6 addresses of a host without the others.
                        .resolveCache(NoopDnsCache.INSTANCE)
                        .cnameCache(NoopDnsCnameCache.INSTANCE)
                        .dnsQueryLifecycleObserverFactory(Errors::new)
                        .build();
            }
            return resolver.resolveAll(name);
        } catch (RuntimeException noSocket) {
            return loop.newFailedFuture(noSocket);
        }
    }

    private List<InetAddress> inHostsFile(String name) {
        if (hostsFile == null || System.nanoTime() - hostsFileNanos > HOSTS_FILE_NANOS) {
            hostsFileNanos = System.nanoTime();
            try {
                hostsFile = HostsFileEntriesProvider.parser().parse();
            } catch (IOException unreadable) {
                // The process may be out of file descriptors. The former entries stay.
            }
        }
        String key = name.replaceFirst("\\.$", "");
        return hostsFile == null
                ? List.of()
                : Stream.of(hostsFile.ipv4Entries(), hostsFile.ipv6Entries())
                        .flatMap(entries -> entries.getOrDefault(key, List.of()).stream())
                        .toList();
    }
}
