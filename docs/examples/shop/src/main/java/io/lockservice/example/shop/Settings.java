package io.lockservice.example.shop;

import io.vertx.core.net.HostAndPort;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The settings of a program, from its command line and environment.
 *
 * @param service the name of its service, which selects the program: {@code storefront}, {@code prices} or {@code stock}
 * @param id its name, unique among the instances of the service
 * @param host the address at which it listens and others reach it
 * @param port 0 for any free port
 * @param cell URLs of replicas, {@code LOCKSERVICE_CELL}
 * @param dns addresses at which replicas answer DNS, {@code SHOP_DNS}
 * @param domain the DNS domain of the services, {@code SHOP_DOMAIN}
 * @param leaseMs how long others still find it after it crashed, {@code SHOP_LEASE_MS}
 */
record Settings(
        String service,
        String id,
        String host,
        int port,
        List<String> cell,
        List<HostAndPort> dns,
        String domain,
        long leaseMs) {
    private static final Set<String> SERVICES = Set.of("storefront", "prices", "stock");
    private static final String USAGE = "usage: java -jar shop.jar (storefront | prices | stock) ID [ADDRESS:PORT]\n"
            + "ID must differ for each instance of a service. PORT 0, the default, means any free port.";

    /** Reads the settings. The defaults fit the embedded cell. Throws if a setting is invalid. */
    static Settings of(List<String> arguments, Map<String, String> environment) {
        if (arguments.size() < 2 || arguments.size() > 3 || !SERVICES.contains(arguments.getFirst())) {
            throw new IllegalArgumentException(USAGE);
        }
        HostAndPort listen = address(arguments.size() == 3 ? arguments.get(2) : "127.0.0.1:0");
        return new Settings(
                arguments.getFirst(),
                arguments.get(1),
                listen.host(),
                listen.port(),
                list(environment.getOrDefault(
                        "LOCKSERVICE_CELL", "http://127.0.0.1:7301,http://127.0.0.1:7302,http://127.0.0.1:7303")),
                list(environment.getOrDefault("SHOP_DNS", "127.0.0.1:7351,127.0.0.1:7352,127.0.0.1:7353")).stream()
                        .map(Settings::address)
                        .toList(),
                environment.getOrDefault("SHOP_DOMAIN", "service.local.ls"),
                milliseconds("SHOP_LEASE_MS", environment.getOrDefault("SHOP_LEASE_MS", "12000")));
    }

    private static List<String> list(String text) {
        return Stream.of(text.split(",", -1)).map(String::strip).toList();
    }

    private static HostAndPort address(String text) {
        HostAndPort address = HostAndPort.parseAuthority(text, -1);
        if (address == null || address.port() < 0) {
            throw new IllegalArgumentException("'" + text + "' is not an ADDRESS:PORT\n" + USAGE);
        }
        return address;
    }

    private static long milliseconds(String name, String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException wrong) {
            throw new IllegalArgumentException(name + " must be a number of milliseconds, not '" + text + "'", wrong);
        }
    }

    @Override
    public String toString() {
        return service + "/" + id;
    }
}
