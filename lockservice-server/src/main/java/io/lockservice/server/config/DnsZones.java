package io.lockservice.server.config;

import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The names that DNS serves besides {@code <cell>.ls}. All names are in lower case, without a dot at the end.
 *
 * @param nameServers the host names or IP addresses for the NS records of each zone
 * @param allowedDomains the domains in which a replica may look up the hosts of instances
 */
public record DnsZones(List<String> names, List<String> nameServers, List<String> allowedDomains) {
    /** What holds without the section {@code dns}. */
    public static final DnsZones NONE = new DnsZones(List.of(), List.of(), List.of());

    private static final int MAX_NAME_CHARS = 253;

    /** Leaves room for the longest labels of a service and its instance. */
    private static final int MAX_ZONE_CHARS = 100;

    private static final Pattern NAME = Pattern.compile("([a-z0-9_-]{1,63}\\.)*(?![0-9]+$)[a-z0-9_-]{1,63}");
    private static final String ZONES =
            "give names of at most " + MAX_ZONE_CHARS + " characters, such as consul or sd.example.com";
    private static final String SERVERS =
            "give the host names or IP addresses at which resolvers reach the cell, without a port";

    private static final String DOMAINS = "give domains such as corp.example.com, which includes all names below it";

    public DnsZones {
        names = List.copyOf(names);
        nameServers = List.copyOf(nameServers);
        allowedDomains = List.copyOf(allowedDomains);
    }

    static DnsZones read(Section dns, String cell, List<CellConfig.Member> replicas) {
        List<String> zones = folded(dns.texts("zones", ZONES).stream());
        List<String> servers = folded(dns.texts("nameServers", SERVERS).stream());
        List<String> domains = folded(dns.texts("allowedDomains", DOMAINS).stream());
        for (String domain : domains) {
            if (!isName(domain, MAX_NAME_CHARS)) {
                throw dns.error("allowedDomains", ConfigException.quoted(domain) + " cannot be a domain; " + DOMAINS);
            }
        }
        if (zones.isEmpty()) {
            return new DnsZones(List.of(), List.of(), domains);
        }
        if (servers.isEmpty()) {
            servers = folded(replicas.stream().filter(each -> each.dns() != 0).map(CellConfig.Member::host));
        }
        for (String zone : zones) {
            String quoted = ConfigException.quoted(zone);
            if (!isName(zone, MAX_ZONE_CHARS)) {
                throw dns.error("zones", quoted + " cannot be a zone; " + ZONES);
            } else if (isWithin(zone, cell.toLowerCase(Locale.ROOT) + ".ls")) {
                throw dns.error("zones", quoted + " belongs to the zone that the cell always has; leave it out");
            } else if (zones.stream().anyMatch(other -> isWithin(zone, "service." + other))) {
                throw dns.error("zones", quoted + " would hide the services of another zone; leave it out");
            }
        }
        servers.forEach(server -> checkServer(dns, server, zones));
        return new DnsZones(zones, servers, domains);
    }

    /** Says what is probably a mistake. Released configurations must start, so these are only warnings. */
    public List<String> doubts(List<CellConfig.Member> replicas) {
        List<String> doubts = new ArrayList<>();
        if (!equals(NONE) && replicas.stream().allMatch(each -> each.dns() == 0)) {
            doubts.add("the section dns has no effect, because no replica has a dns port: give each replica one");
        }
        names.stream()
                .filter(zone -> zone.startsWith("service."))
                .forEach(zone -> doubts.add("the zone " + zone + " has names such as web.service." + zone + ". For web."
                        + zone + ", put " + zone.substring("service.".length()) + " into dns.zones"));
        return doubts;
    }

    private static void checkServer(Section dns, String server, List<String> zones) {
        String quoted = ConfigException.quoted(server);
        if (NetUtil.createByteArrayFromIpAddressString(server) == null && !isName(server, MAX_NAME_CHARS)) {
            throw dns.error("nameServers", quoted + " cannot be a name server; " + SERVERS);
        } else if (zones.stream().anyMatch(zone -> isWithin(server, zone))) {
            throw dns.error(
                    "nameServers",
                    "the name server " + quoted
                            + " is inside dns.zones, where it has no address; give its IP address, or a name outside");
        }
    }

    private static List<String> folded(Stream<String> names) {
        return names.map(each -> each.strip().toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""))
                .distinct()
                .toList();
    }

    private static boolean isName(String name, int mostChars) {
        return name.length() <= mostChars && NAME.matcher(name).matches();
    }

    private static boolean isWithin(String name, String zone) {
        return ("." + name).endsWith("." + zone);
    }
}
