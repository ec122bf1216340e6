package io.lockservice.client.certs;

import static io.lockservice.process.Capability.POSIX_MODES;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.certs.CertificateDirectory.Change;
import io.lockservice.client.certs.CertificateDirectory.Entry;
import io.lockservice.credentials.TlsKeys;
import io.lockservice.process.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateDirectoryTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final String SERVER = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT = "1.3.6.1.5.5.7.3.2";
    private static final Subject OPERATOR = Subject.client("operator");
    private static final Subject REPLICA = Subject.replica(1, List.of("lock-1.example", "10.0.0.1", "2001:DB8:0::1"));

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    private CertificateDirectory at(Instant time) {
        return new CertificateDirectory(
                directory.resolve("certs"), Clock.fixed(time, ZoneOffset.UTC), Duration.ofDays(365));
    }

    private X509Certificate certificate(Subject subject) {
        return new PemFile(at(NOW).certificate(subject.name())).certificate();
    }

    private static List<Change> changes(List<Entry> entries) {
        return entries.stream().map(Entry::change).toList();
    }

    private void assertRefused(String words, Subject... subjects) {
        String message =
                String.valueOf(assertThrows(CertificateFilesException.class, () -> at(NOW).add(List.of(subjects)))
                        .getMessage());
        assertTrue(message.contains(words), message);
    }

    @Test
    void aReplicaIsServerAndClientAndAClientOnlyThat() throws Exception {
        List<Entry> made = at(NOW).add(List.of(REPLICA, OPERATOR));
        assertEquals(
                List.of("authority", "replica-1", "operator"),
                made.stream().map(Entry::name).toList());
        X509Certificate replica = certificate(REPLICA);
        assertEquals("CN=replica-1", replica.getSubjectX500Principal().getName());
        assertEquals(List.of(SERVER, CLIENT), replica.getExtendedKeyUsage());
        assertEquals(
                List.of("10.0.0.1", "2001:db8::1", "lock-1.example"),
                made.get(1).hosts());
        assertEquals("2031-01-01", made.get(1).expires().toString());
        assertEquals(
                "CN=operator", certificate(OPERATOR).getSubjectX500Principal().getName());
        assertEquals(List.of(CLIENT), certificate(OPERATOR).getExtendedKeyUsage());
        X509Certificate authority = new PemFile(at(NOW).authority()).certificate();
        replica.verify(authority.getPublicKey());
        assertEquals(0, authority.getBasicConstraints());
        assertEquals(-1, replica.getBasicConstraints());
        assertTrue(TlsKeys.match(
                new PemFile(at(NOW).key("replica-1")).keyOf(new PemFile(at(NOW).certificate("replica-1"))),
                replica.getPublicKey()));
    }

    @Test
    @Needs(POSIX_MODES)
    void onlyTheOwnerCanReadKeys() throws IOException {
        at(NOW).add(List.of(OPERATOR));
        for (String name : List.of("authority", "operator")) {
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(at(NOW).key(name))));
        }
    }

    @Test
    void aReplicaOnALoopbackAddressIsReachedAtAllOfThem() {
        List<String> all = List.of("127.0.0.1", "::1", "localhost");
        assertEquals(all, Subject.replica(1, List.of("127.0.0.1")).hosts());
        assertEquals(all, Subject.replica(1, List.of("LocalHost.")).hosts());
        assertFalse(REPLICA.hosts().contains("localhost"));
    }

    @Test
    void existingCertificatesAreKeptAndMissingOnesCreated() throws IOException {
        at(NOW).add(List.of(REPLICA));
        byte[] before = Files.readAllBytes(at(NOW).certificate("replica-1"));
        assertEquals(
                List.of(Change.KEPT, Change.KEPT, Change.CREATED),
                changes(at(NOW.plusSeconds(60)).add(List.of(REPLICA, OPERATOR))));
        assertArrayEquals(before, Files.readAllBytes(at(NOW).certificate("replica-1")));
    }

    @Test
    void aRenewedCertificateHasTheSameKeyAndHosts() throws IOException {
        at(NOW).add(List.of(REPLICA, OPERATOR));
        X509Certificate before = certificate(REPLICA);
        byte[] key = Files.readAllBytes(at(NOW).key("replica-1"));
        List<Entry> renewed = at(NOW.plus(Duration.ofDays(300))).renew(List.of());
        assertEquals(
                List.of("authority", "operator", "replica-1"),
                renewed.stream().map(Entry::name).toList());
        assertEquals(List.of(Change.KEPT, Change.RENEWED, Change.RENEWED), changes(renewed));
        assertEquals(REPLICA.hosts(), renewed.get(2).hosts());
        assertArrayEquals(key, Files.readAllBytes(at(NOW).key("replica-1")));
        assertEquals(before.getPublicKey(), certificate(REPLICA).getPublicKey());
        assertNotEquals(before.getSerialNumber(), certificate(REPLICA).getSerialNumber());
        Subject moved = Subject.replica(1, List.of("lock-9.example"));
        assertRefused("is valid for 10.0.0.1, 2001:db8::1, lock-1.example, not for lock-9.example; renew it", moved);
        assertEquals(moved.hosts(), at(NOW).renew(List.of(moved)).get(1).hosts());
    }

    @Test
    void noCertificateOutlivesItsAuthority() {
        at(NOW).add(List.of(OPERATOR));
        Instant nearTheEnd = NOW.plus(Duration.ofDays(3_600));
        List<Entry> renewed = at(nearTheEnd).renew(List.of(OPERATOR));
        assertEquals(renewed.get(0).expires(), renewed.get(1).expires());
    }

    @Test
    void damagedOrMissingFilesAreNamedAndNothingIsWritten() throws IOException {
        at(NOW).add(List.of(OPERATOR));
        Path certs = directory.resolve("certs");
        Path authority = at(NOW).authority();
        Path key = at(NOW).key("authority");
        byte[] certificate = Files.readAllBytes(authority);
        byte[] secret = Files.readAllBytes(key);

        Files.writeString(authority, "x");
        assertRefused(authority + " is not a certificate", REPLICA);
        Files.write(authority, Files.readAllBytes(at(NOW).certificate("operator")));
        assertRefused(authority + " is not the certificate of a CA", REPLICA);
        Files.write(authority, certificate);
        Files.write(key, Files.readAllBytes(at(NOW).key("operator")));
        assertRefused(key + " is not the key of " + authority, REPLICA);
        Files.writeString(key, "x");
        assertRefused(key + " has no private key", REPLICA);
        Files.writeString(key, "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n");
        assertRefused(key + " is damaged", REPLICA);
        Files.delete(key);
        assertRefused(key + " is missing", REPLICA);
        Files.write(key, secret);

        Files.delete(at(NOW).certificate("operator"));
        assertRefused("operator.key exists without its certificate", REPLICA, OPERATOR);
        try (var files = Files.list(certs)) {
            assertEquals(3, files.count());
        }
    }

    @Test
    void aDirectoryThatCannotBeWrittenIsNamed() throws IOException {
        Path file = Files.writeString(directory.resolve("certs"), "no directory");
        assertRefused("cannot create the directory " + file, OPERATOR);
    }
}
