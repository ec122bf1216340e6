package io.lockservice.server.dns;

import io.lockservice.server.registry.DnsLabel;
import io.lockservice.server.registry.Registered;
import io.lockservice.server.registry.ServiceInstance;
import io.vertx.core.Promise;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Registered instances for tests without a cell. */
final class Directory {
    static final String CELL = "paris";
    static final long TTL_SECONDS = 5;
    static final long STALE_TTL_SECONDS = 1;
    static final long SERIAL = 42;

    final Promise<List<InetAddress>> lookup = Promise.promise();
    private final Map<String, List<Registered>> services = new HashMap<>();

    void add(String service, String id, String address, int port, int weight) {
        add(service, id, new ServiceInstance(address, port, List.of(), Map.of(), weight));
    }

    void add(String service, String id, ServiceInstance instance) {
        List<Registered> next = new ArrayList<>(registered(DnsLabel.of(service)));
        next.add(new Registered(id, null, instance));
        services.put(DnsLabel.of(service), List.copyOf(next));
    }

    void clear() {
        services.clear();
    }

    List<Registered> registered(String label) {
        return services.getOrDefault(label, List.of());
    }

    /** Hosts in {@code corp.test} get the addresses of {@link #lookup}. */
    Replies replies(RandomGenerator random, int maxUdpBytes) {
        OutsideHosts outside =
                new OutsideHosts(List.of("corp.test"), name -> lookup.future(), Promise.promise()::future, () -> 0);
        return new Replies(answers(random), outside, maxUdpBytes);
    }

    Answers answers(RandomGenerator random) {
        Zones zones = new Zones(
                CELL,
                List.of("consul", "dc1.eu.consul", "sd.example.com"),
                List.of("10.9.0.1", "2001:db8::9", "dns.example.com"),
                this::registered);
        return new Answers(zones, random, () -> SERIAL, TTL_SECONDS, STALE_TTL_SECONDS);
    }
}
