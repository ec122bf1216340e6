package io.lockservice.server.http;

import io.lockservice.server.networks.Networks;
import io.lockservice.server.security.HostNames;
import io.lockservice.server.tls.ReplicaTls;
import io.lockservice.settings.Settings;
import io.lockservice.text.HostPort;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the HTTP server.
 *
 * @param cell the cell's name
 * @param replica this replica's id
 * @param version the version of the program, for {@code GET /v1/cell}
 * @param host the address to listen on
 * @param port the port to listen on, 0 for any free port
 * @param members finds a replica of the cell by its id
 * @param allowedOrigins the origins whose web pages may read replies, or {@code *} for all
 * @param hostNames the names under which callers without credentials are served
 * @param values the settings of the operator
 * @param timeouts for clients that are silent
 * @param tls the certificates for HTTPS, or null for HTTP
 * @param checkNetworks where the health checks of instances may go
 */
public record HttpSettings(
        String cell,
        int replica,
        String version,
        String host,
        int port,
        IntFunction<Optional<Member>> members,
        List<String> allowedOrigins,
        HostNames hostNames,
        Settings values,
        Timeouts timeouts,
        @Nullable ReplicaTls tls,
        Networks checkNetworks) {
    /** The base URL for clients of the replica {@code id}, if it is currently in the cell. */
    public Optional<String> url(int id) {
        return members.apply(id).map(member -> HostPort.url(tls != null, member.host(), member.http()));
    }

    /**
     * The address of a replica for its clients.
     *
     * @param id the replica's id
     * @param host its host name or IP address
     * @param http its HTTP port
     */
    public record Member(int id, String host, int http) {}

    /**
     * How long clients may be silent.
     *
     * @param bodyMs how long a body, or the first request of a connection, may take to arrive, in milliseconds
     * @param idleMs how long a connection may have no request in progress, in milliseconds
     */
    public record Timeouts(long bodyMs, long idleMs) {
        /** The usual timeouts. */
        public static final Timeouts DEFAULT = new Timeouts(30_000, 150_000);
    }
}
