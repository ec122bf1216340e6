package io.lockservice.server.tls;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.server.LogLines;
import io.lockservice.server.config.CellConfig.Tls;
import io.lockservice.server.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificatesTest {
    @TempDir
    Path directory = Path.of("");

    private final TestAuthority authority = new TestAuthority("authority");
    private Tls own = new Tls(directory, directory, directory, false);
    private Tls other = own;

    @BeforeEach
    void make() throws IOException {
        own = files(authority.sign("replica-1"), "own");
        other = files(authority.sign("replica-2"), "other");
    }

    @Test
    void findsTheAuthorityAmongOtherText() throws IOException {
        Tls files = new TestAuthority("first").replicas(directory, false, 1);
        String other = Files.readString(new TestAuthority("second").write(directory));
        String own = Files.readString(files.authority()).replace("\n", "\r\n");
        Files.writeString(files.authority(), "\uFEFF" + other + "subject=first\n" + own);
        assertDoesNotThrow(() -> ReplicaTls.open(files, 1));
        Files.writeString(files.authority(), own + other.substring(0, other.length() / 2));
        assertThrows(ConfigException.class, () -> ReplicaTls.open(files, 1), "the file is only half written");
    }

    @Test
    void theEndIsTheFirstOnTheWayToTheAuthority() throws IOException {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        TestAuthority.Owner soon =
                authority.intermediate("issuing", now.plusSeconds(300)).sign("replica-1");
        try (LogLines log = new LogLines(ExpiryWarning.class.getName())) {
            assertEquals(
                    now.plusSeconds(300),
                    ReplicaTls.open(files(soon, "soon"), 1).end());
            assertEquals(1, log.containing("depends on that of CN=issuing").size());
        }

        Tls late = files(authority.sign("CN=replica-1", now, now.plusSeconds(86_400)), "late");
        Path former = authority.intermediate("former", now.plusSeconds(60)).write(directory);
        Files.writeString(late.authority(), Files.readString(former), StandardOpenOption.APPEND);
        Instant end = ReplicaTls.open(late, 1).end();
        assertTrue(
                end.isAfter(now.plusSeconds(1_800)) && end.isBefore(now.plusSeconds(3_601)),
                "that of the authority: " + end);
    }

    @Test
    void filesThatFitTogetherAreAccepted() {
        assertDoesNotThrow(() -> ReplicaTls.open(own, 1));
    }

    @Test
    void aKeyOfAnotherCertificateIsNamed() {
        String problem = problem(new Tls(own.certificate(), other.key(), own.authority(), false));
        assertTrue(problem.contains("tls.key: is not the key of " + own.certificate()), problem);
    }

    @Test
    void aCertificateThatTheOthersWouldRefuseIsNamed() throws IOException {
        Path strangers = new TestAuthority("strangers").write(directory);
        String stranger = problem(new Tls(own.certificate(), own.key(), strangers, false));
        assertTrue(stranger.contains("tls.certificate: of CN=replica-1 would be rejected"), stranger);
        String expired = problem(files(authority.signExpired("replica-1"), "expired"));
        assertTrue(expired.contains("has expired: NotAfter"), expired);
    }

    @Test
    void withHttpsTheCertificateMustNameTheReplica() {
        Tls https = new Tls(other.certificate(), other.key(), other.authority(), true);
        assertDoesNotThrow(() -> ReplicaTls.open(https, 2));
        String problem = problem(https);
        assertTrue(
                problem.endsWith(
                        "tls.certificate: has the common name 'replica-2'. With tls.http, that of this replica must"
                                + " be 'replica-1': give a certificate with this name"),
                problem);
    }

    /** Otherwise, whoever signs a certificate and whoever reads it could think of different names. */
    @Test
    void aNameThatIsNotClearIsNone() {
        assertEquals("a, b", name("CN=\"a, b\",O=x"));
        assertNull(name("O=operator"));
        assertNull(name("CN=operator,CN=guest"));
        assertNull(name("CN=operator+CN=guest"));
        assertNull(name("CN="));
    }

    private @Nullable String name(String subject) {
        Instant now = Instant.now();
        return CommonName.of(authority.sign(subject, now, now.plusSeconds(60)).certificate());
    }

    @Test
    void filesThatAreNoCertificatesAreNamed() throws IOException {
        Path empty = Files.writeString(directory.resolve("empty.pem"), "");
        for (Tls wrong : new Tls[] {
            new Tls(empty, own.key(), own.authority(), false),
            new Tls(own.certificate(), empty, own.authority(), false),
            new Tls(own.certificate(), own.key(), empty, false),
            new Tls(own.key(), own.certificate(), own.authority(), false)
        }) {
            String problem = problem(wrong);
            assertTrue(problem.matches(".*: has no (certificate|private key) in PEM format"), problem);
        }
    }

    @Test
    void anEncryptedKeyIsNamed() throws IOException {
        Path encrypted = Files.writeString(
                directory.resolve("encrypted.key"),
                "-----BEGIN ENCRYPTED PRIVATE KEY-----\nMII=\n-----END ENCRYPTED PRIVATE KEY-----\n");
        String problem = problem(new Tls(own.certificate(), encrypted, own.authority(), false));
        assertTrue(problem.contains("tls.key: is encrypted; give one without a passphrase"), problem);
    }

    private Tls files(TestAuthority.Owner owner, String name) throws IOException {
        Path certificate = owner.write(directory, name);
        return new Tls(certificate, directory.resolve(name + ".key"), authority.write(directory), false);
    }

    private static String problem(Tls tls) {
        return String.valueOf(assertThrows(ConfigException.class, () -> ReplicaTls.open(tls, 1))
                .getMessage());
    }
}
