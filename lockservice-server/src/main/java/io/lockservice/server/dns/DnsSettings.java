package io.lockservice.server.dns;

import io.lockservice.settings.Settings;
import java.util.List;

/**
 * The settings of the DNS server.
 *
 * @param cell the name of the cell, which must be a valid DNS label
 * @param host the address to listen on
 * @param port the port for UDP and TCP, 0 for any free one
 * @param values the settings of the operator
 * @param limits limits for clients
 * @param zones the zones besides {@code <cell>.ls}, in lower case and without a dot at the end
 * @param nameServers the host names or IP addresses for their NS records
 * @param allowedDomains the domains in which the server may look up the hosts of instances
 */
public record DnsSettings(
        String cell,
        String host,
        int port,
        Settings values,
        Limits limits,
        List<String> zones,
        List<String> nameServers,
        List<String> allowedDomains) {
    /** Without further zones. */
    public DnsSettings(String cell, String host, int port, Settings values, Limits limits) {
        this(cell, host, port, values, limits, List.of(), List.of(), List.of());
    }

    /**
     * Limits for clients.
     *
     * @param repliesPerSecond complete UDP replies for each network and second. Further replies are truncated
     * @param shortRepliesPerSecond truncated UDP replies for each network and second. Further queries get no reply
     * @param maxConnections open TCP connections. If there are more, the one that was idle for the longest time is
     *     closed
     * @param idleTimeoutMs how long a connection may stay open without a complete query, in milliseconds
     */
    public record Limits(int repliesPerSecond, int shortRepliesPerSecond, int maxConnections, long idleTimeoutMs) {
        /** The default limits. */
        public static final Limits DEFAULT = new Limits(1_000, 10_000, 1_000, 10_000);

        /** These limits with no more than {@code connections}. */
        public Limits withAtMost(int connections) {
            return new Limits(
                    repliesPerSecond, shortRepliesPerSecond, Math.min(maxConnections, connections), idleTimeoutMs);
        }
    }
}
