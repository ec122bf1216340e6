package io.lockservice.comparison.system;

import io.lockservice.client.certs.CertificateDirectory;
import io.lockservice.client.certs.Subject;
import io.lockservice.client.credentials.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The files with which all systems use TLS. They are those of {@code lockctl certs}, with keys on the curve P-256. */
public record Certificates(Path directory) {
    /** The name that all Java clients have. */
    public static final String CLIENT = "operator";

    /** The name of the clients in other languages. It is no operator, so the servers check its permissions. */
    public static final String APPLICATION = "application";

    /** The name of a server. */
    public static String server(int server) {
        return "replica-" + server;
    }

    /** Writes the files for the clients and for this number of servers. */
    public void create(int servers) throws IOException {
        List<Subject> subjects = new ArrayList<>(List.of(Subject.client(CLIENT), Subject.client(APPLICATION)));
        for (int server = 1; server <= servers; server++) {
            subjects.add(Subject.replica(server, List.of("127.0.0.1")));
        }
        files().add(subjects);
        for (Subject each : subjects) {
            Path both = Files.copy(key(each.name()), keyAndCertificate(each.name()));
            Files.write(both, Files.readAllBytes(certificate(each.name())), StandardOpenOption.APPEND);
        }
    }

    /** The certificate that has signed the others. */
    public Path authority() {
        return files().authority();
    }

    /** The certificate for a name. */
    public Path certificate(String name) {
        return files().certificate(name);
    }

    /** Its key. */
    public Path key(String name) {
        return files().key(name);
    }

    /** Both in one file, as ZooKeeper wants them. */
    public Path keyAndCertificate(String name) {
        return directory.resolve(name + "-with-key.pem");
    }

    /** What a client trusts and shows. */
    public Tls ofClient() {
        return Tls.DEFAULT.withAuthority(authority()).withCertificate(certificate(CLIENT), key(CLIENT));
    }

    private CertificateDirectory files() {
        return new CertificateDirectory(directory, Clock.systemUTC(), Duration.ofDays(30));
    }
}
