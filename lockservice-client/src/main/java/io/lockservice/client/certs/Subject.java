package io.lockservice.client.certs;

import io.lockservice.text.HostAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The owner of a certificate: a replica or a client.
 *
 * @param name the common name: {@code replica-<id>}, or the principal of a client. Also the name of the files
 * @param hosts the host names and IP addresses of a replica, in a fixed order; empty for a client
 */
public record Subject(String name, List<String> hosts) {
    private static final int MAX_ID = 255;
    private static final String REPLICA = "replica-";

    /** Valid in file names on every system. A common name has at most 64 characters (RFC 5280, appendix A.1). */
    private static final Pattern PRINCIPAL = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}");

    private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\.[0-9.]+|::1");
    private static final List<String> ALL_LOOPBACK = List.of("localhost", "127.0.0.1", "::1");

    /** The longest form of an IPv6 address has groups of zeros that {@code ::} replaces. */
    private static final Pattern ZEROS = Pattern.compile("(^|:)0(:0)+(:|$)");

    public Subject {
        hosts = List.copyOf(hosts);
    }

    /**
     * The replica {@code id}, which clients reach at these host names and IP addresses. If one of them is a loopback address,
     * the certificate is valid for all of them.
     *
     * @throws IllegalArgumentException with a message that names the wrong value
     */
    public static Subject replica(int id, Collection<String> hosts) {
        if (id < 1 || id > MAX_ID) {
            throw new IllegalArgumentException("a replica's id must be 1 to " + MAX_ID + ", not " + id);
        }
        if (hosts.isEmpty()) {
            throw new IllegalArgumentException("replica " + id + " needs at least one host name or IP address");
        }
        List<String> all = new ArrayList<>();
        hosts.forEach(host -> all.add(checked(host)));
        if (all.stream().anyMatch(host -> LOOPBACK.matcher(host).matches())) {
            all.addAll(ALL_LOOPBACK);
        }
        return new Subject(REPLICA + id, List.copyOf(new TreeSet<>(all)));
    }

    /**
     * A client, with the name of its principal.
     *
     * @throws IllegalArgumentException if the name is not allowed
     */
    public static Subject client(String principal) {
        if (!isName(principal)) {
            throw new IllegalArgumentException("'" + principal
                    + "' cannot be the name of a client; use up to 64 letters, digits and the characters . _ @ -");
        }
        if (principal.startsWith(REPLICA) || principal.equals(CertificateDirectory.AUTHORITY)) {
            throw new IllegalArgumentException(
                    "'" + principal + "' is the name of another certificate; choose another name for the client");
        }
        return new Subject(principal, List.of());
    }

    /** Whether a replica or a client can have this name. */
    static boolean isName(String name) {
        return PRINCIPAL.matcher(name).matches();
    }

    /** Whether this is a replica, which is a server and also a client of the other replicas. */
    public boolean isReplica() {
        return !hosts.isEmpty();
    }

    private static String checked(String host) {
        String problem = HostAddress.problem(host);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        if (host.indexOf('_') >= 0) {
            throw new IllegalArgumentException("'" + host
                    + "' has an underscore, and Java applications reject certificates for such names; use another name or the"
                    + " IP address");
        }
        String name = host.toLowerCase(Locale.ROOT);
        return name.endsWith(".") ? name.substring(0, name.length() - 1) : plain(name);
    }

    /** The shortest form of an IPv6 address; everything else as it is. */
    static String plain(String host) {
        if (host.indexOf(':') < 0) {
            return host;
        }
        try {
            // Does not ask a name server, because this is an address.
            return ZEROS.matcher(InetAddress.getByName(host).getHostAddress()).replaceFirst("::");
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("'" + host + "' is not an IP address", e);
        }
    }
}
