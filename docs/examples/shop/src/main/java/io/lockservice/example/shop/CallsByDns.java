package io.lockservice.example.shop;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.dns.DnsClient;
import io.vertx.core.dns.DnsClientOptions;
import io.vertx.core.dns.DnsException;
import io.vertx.core.dns.DnsResponseCode;
import io.vertx.core.dns.SrvRecord;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.HostAndPort;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds services by DNS alone, like a program that does not use the cell's client. It queries DNS for each call. A program that
 * makes many calls should cache the answer for its time to live, or use a caching resolver on its machine.
 */
final class CallsByDns implements Calls {
    private static final long QUERY_MS = 1_000;

    private final HttpClient http;
    private final List<DnsClient> servers;
    private final String domain;
    private volatile int answering;

    CallsByDns(Vertx vertx, List<HostAndPort> dns, String domain) {
        http = vertx.createHttpClient();
        servers = dns.stream()
                .map(each -> vertx.createDnsClient(new DnsClientOptions()
                        .setHost(each.host())
                        .setPort(each.port())
                        .setQueryTimeout(QUERY_MS)))
                .toList();
        this.domain = domain;
    }

    @Override
    public Future<Answer> get(String service, String uri) {
        return find(service)
                .compose(found -> Attempts.of(Math.min(Attempts.MAX, found.size()), service, number -> {
                    HostAndPort at = found.get(number);
                    return Answer.get(
                            http,
                            new RequestOptions()
                                    .setHost(at.host())
                                    .setPort(at.port())
                                    .setURI(uri));
                }));
    }

    /** The instances, in the order of the answer. Each answer has a new random order, by weight. */
    private Future<List<HostAndPort>> find(String service) {
        String name = "_" + service + "._tcp." + domain;
        int first = answering;
        return Attempts.of(servers.size(), "DNS for " + name, number -> {
            int index = (first + number) % servers.size();
            DnsClient dns = servers.get(index);
            return dns.resolveSRV(name).compose(records -> {
                answering = index;
                return addresses(dns, records);
            });
        });
    }

    private Future<List<HostAndPort>> addresses(DnsClient dns, List<SrvRecord> records) {
        List<Future<HostAndPort>> all =
                records.stream().map(record -> address(dns, record)).toList();
        // An instance that was just removed no longer has an address, but the others do. After any other failure, such
        // as a timeout, the next server is asked.
        return Future.join(all).transform(joined -> {
            List<HostAndPort> found = new ArrayList<>();
            for (Future<HostAndPort> each : all) {
                if (each.succeeded()) {
                    found.add(each.result());
                } else if (!isUnknownName(each.cause())) {
                    return Future.failedFuture(each.cause());
                }
            }
            return Future.succeededFuture(found);
        });
    }

    private static boolean isUnknownName(Throwable failure) {
        return failure instanceof DnsException refused && refused.code() == DnsResponseCode.NXDOMAIN;
    }

    private Future<HostAndPort> address(DnsClient dns, SrvRecord record) {
        String target = record.target();
        if (!target.endsWith("." + domain)) {
            // The instance registered a host name, which the HTTP client looks up.
            return Future.succeededFuture(HostAndPort.create(target, record.port()));
        }
        return dns.resolveA(target)
                .compose(ip4 -> ip4.isEmpty() ? dns.resolveAAAA(target) : Future.succeededFuture(ip4))
                .map(ip -> HostAndPort.create(ip.getFirst(), record.port()));
    }
}
