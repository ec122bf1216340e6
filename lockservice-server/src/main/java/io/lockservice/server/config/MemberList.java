package io.lockservice.server.config;

import io.lockservice.server.config.CellConfig.Member;
import io.lockservice.text.HostAddress;
import io.lockservice.text.HostPort;
import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the list of replicas. Ids must be unique, and so must each combination of host and port. */
final class MemberList {
    private static final int MAX_ID = 255;
    private static final int MAX_PORT = 65_535;
    private static final int MAX_PRIORITY = 100;
    private static final String HOST = "give a host name or an IP address, without a port";

    /**
     * Text with only digits and dots must be a valid IPv4 address. A part with a leading 0 is rejected, because some
     * programs read it as octal.
     */
    private static final Pattern NUMERIC = Pattern.compile("[0-9.]+");

    private static final Pattern OCTAL = Pattern.compile("(^|.*\\.)0[0-9].*");

    private final List<Member> members = new ArrayList<>();
    private final Map<Integer, String> ids = new HashMap<>();
    private final Map<String, String> addresses = new HashMap<>();

    private MemberList() {}

    static List<Member> read(List<Section> sections) {
        MemberList list = new MemberList();
        sections.forEach(list::add);
        return list.members;
    }

    private void add(Section section) {
        String place = "replicas[" + members.size() + "]";
        int id = section.smallNumber("id", 1, MAX_ID);
        @Nullable String twin = ids.putIfAbsent(id, place);
        if (twin != null) {
            throw section.error("id", id + " is already the id of " + twin + "; give each replica its own");
        }
        String host = host(section, "host", null);
        String listen = host(section, "listen", host);
        int bus = port(section, "bus");
        int http = port(section, "http");
        int dns = section.smallNumber("dns", 1, MAX_PORT, 0);
        own(section, place, "bus", host, bus);
        own(section, place, "http", host, http);
        if (dns != 0) {
            own(section, place, "dns", host, dns);
        }
        int zookeeper = section.smallNumber("zookeeper", 1, MAX_PORT, 0);
        if (zookeeper != 0) {
            own(section, place, "zookeeper", host, zookeeper);
        }
        int plain = section.smallNumber("zookeeperPlain", 1, MAX_PORT, 0);
        if (plain != 0) {
            own(section, place, "zookeeperPlain", host, plain);
        }
        int priority = section.smallNumber("priority", 0, MAX_PRIORITY, 0);
        boolean observer = section.flag("observer", false);
        section.end();
        members.add(new Member(id, host, listen, bus, http, dns, zookeeper, plain, priority, observer));
    }

    private static int port(Section section, String key) {
        return section.smallNumber(key, 1, MAX_PORT);
    }

    private void own(Section section, String place, String key, String host, int port) {
        String address = HostPort.of(host.toLowerCase(Locale.ROOT), port);
        @Nullable String twin = addresses.putIfAbsent(address, place + "." + key);
        if (twin != null) {
            @Nullable String unreachable = HostAddress.problem(host);
            throw unreachable == null
                    ? section.error(key, address + " is already " + twin + "; give each a port of its own")
                    : section.error("host", unreachable);
        }
    }

    private static String host(Section section, String key, @Nullable String standard) {
        String written = section.text(key, HOST, standard).strip();
        // Accept an IPv6 address in brackets, as in URLs.
        String host =
                written.startsWith("[") && written.endsWith("]") ? written.substring(1, written.length() - 1) : written;
        if (!isHost(host)) {
            throw section.error(key, ConfigException.quoted(written) + " is not a host; " + HOST);
        }
        return host;
    }

    private static boolean isHost(String host) {
        if (host.indexOf(':') >= 0) {
            return NetUtil.isValidIpV6Address(host);
        }
        if (NUMERIC.matcher(host).matches()) {
            return NetUtil.isValidIpV4Address(host) && !OCTAL.matcher(host).matches();
        }
        return host.length() <= 253 && host.chars().allMatch(c -> c > ' ' && c < 0x7F && "/@?#[]'\"*,".indexOf(c) < 0);
    }
}
