package io.lockservice.server.config;

import io.netty.util.NetUtil;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The zones that DNS serves besides {@code <cell>.ls}. All names are in lower case, without a dot at the end.
 *
 * @param nameServers the host names or IP addresses for the NS records of each zone
 */
public record DnsZones(List<String> names, List<String> nameServers) {
    /** What holds without {@code dns.zones}. */
    public static final DnsZones NONE = new DnsZones(List.of(), List.of());

    private static final int MAX_NAME_CHARS = 253;

    /** Leaves room for the longest labels of a service and its instance. */
    private static final int MAX_ZONE_CHARS = 100;

    private static final Pattern NAME = Pattern.compile("([a-z0-9_-]{1,63}\\.)*(?![0-9]+$)[a-z0-9_-]{1,63}");
    private static final String ZONES =
            "give names of at most " + MAX_ZONE_CHARS + " characters, such as consul or sd.example.com";
    private static final String SERVERS =
            "give the host names or IP addresses at which resolvers reach the cell, without a port";

    public DnsZones {
        names = List.copyOf(names);
        nameServers = List.copyOf(nameServers);
    }

    static DnsZones read(Section dns, String cell, List<CellConfig.Member> replicas) {
        List<String> zones = folded(dns.texts("zones", ZONES).stream());
        List<String> servers = folded(dns.texts("nameServers", SERVERS).stream());
        if (zones.isEmpty()) {
            return NONE;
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
        return new DnsZones(zones, servers);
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
