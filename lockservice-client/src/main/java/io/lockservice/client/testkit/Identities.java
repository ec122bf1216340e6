package io.lockservice.client.testkit;

import io.lockservice.client.ClientOptions;
import io.lockservice.client.certs.CertificateDirectory;
import io.lockservice.client.certs.Subject;
import io.lockservice.server.config.CellConfig;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;

/** The certificates of a cell with TLS, and of its clients. The name of a client is its principal. */
final class Identities {
    private static final Duration LIFETIME = Duration.ofDays(30);

    private Identities() {}

    /** Creates certificates for the replicas of a cell, and returns its configuration with TLS on every port. */
    static CellConfig secure(CellConfig config, Path directory) {
        CertificateDirectory files = new CertificateDirectory(directory, Clock.systemUTC(), LIFETIME);
        files.add(config.replicas().stream()
                .map(each -> Subject.replica(each.id(), List.of(each.host())))
                .toList());
        return config.withTls(new CellConfig.Tls(
                files.certificate("replica-{id}"), files.key("replica-{id}"), files.authority(), true));
    }

    /** Returns options for a client of this name. If the cell has TLS, the client gets a certificate. */
    static ClientOptions options(CellConfig config, String client, String... urls) {
        ClientOptions options = ClientOptions.of(urls);
        List<Path> files = filesOf(config, client);
        return files.isEmpty() ? options : options.authority(files.get(0)).certificate(files.get(1), files.get(2));
    }

    /** Returns the CA's certificate, and the certificate and key of this client. Empty if the cell has no TLS. */
    static List<Path> filesOf(CellConfig config, String client) {
        CellConfig.Tls tls = config.tls();
        if (tls == null) {
            return List.of();
        }
        Path directory = tls.authority().resolveSibling("");
        CertificateDirectory files = new CertificateDirectory(directory, Clock.systemUTC(), LIFETIME);
        files.add(List.of(Subject.client(client)));
        return List.of(files.authority(), files.certificate(client), files.key(client));
    }
}
