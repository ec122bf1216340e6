package io.lockservice.server.tls;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.server.config.CellConfig.Tls;
import io.lockservice.server.config.ConfigException;
import io.lockservice.server.tls.TestAuthority.Owner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RevocationListTest {
    @TempDir
    Path directory = Path.of("");

    private final TestAuthority authority = new TestAuthority("authority");
    private final Owner billing = authority.sign("billing");
    private final Owner shop = authority.sign("shop");

    @Test
    void aCertificateWithdrawsAllWithItsKey() throws IOException {
        String file =
                "\ufeff# billing\n" + Files.readString(authority.renew(billing).write(directory, "billing"));
        RevocationList withdrawn =
                RevocationList.parse(file.replace("\n", "\r\n").getBytes(UTF_8));
        assertTrue(withdrawn.contains(billing.chain()));
        assertFalse(withdrawn.contains(authority.sign("billing").chain()));
    }

    @Test
    void aListOfTheAuthorityCountsInBothFormats() throws IOException {
        byte[] der = authority.revoke(billing.certificate());
        Path pem = Files.writeString(directory.resolve("crl"), TestAuthority.pem("X509 CRL", der));
        // Its serial number is the same.
        Owner ofAnother = new TestAuthority("another").sign("billing");
        for (byte[] file : List.of(der, Files.readAllBytes(pem))) {
            assertTrue(RevocationList.parse(file).contains(billing.chain()));
            assertFalse(RevocationList.parse(file).contains(shop.chain()));
            assertFalse(RevocationList.parse(file).contains(ofAnother.chain()));
        }
    }

    @Test
    void onlyAListWithdrawsAnIntermediateAuthority() throws IOException {
        TestAuthority issuing = authority.intermediate("issuing", Instant.now().plusSeconds(600));
        Owner one = issuing.sign("one");
        Owner other = issuing.sign("other");
        RevocationList appended = RevocationList.parse(Files.readAllBytes(one.write(directory, "one")));
        assertTrue(appended.contains(one.chain()));
        assertFalse(appended.contains(other.chain()));
        assertTrue(RevocationList.parse(authority.revoke(one.chain().get(1))).contains(other.chain()));
    }

    @Test
    void aMistakeInAnyFileKeepsWhatWasWithdrawn() throws IOException {
        Tls files = authority.replicas(directory, true, 1);
        ReplicaTls tls = ReplicaTls.open(files, 1);
        Files.delete(files.of(1).key());
        Path list = Files.move(billing.write(directory, "billing"), directory.resolve("withdrawn.txt"));
        tls.refreshIfChanged();
        assertTrue(tls.isRevoked(billing.chain()));
        for (String mistake : List.of("shop\n", "")) {
            Files.writeString(list, mistake);
            assertThrows(ConfigException.class, tls::reload);
            assertTrue(tls.isRevoked(billing.chain()));
        }
        Files.delete(list);
        assertThrows(ConfigException.class, tls::reload);
        assertTrue(tls.isRevoked(billing.chain()));
        Files.writeString(list, "# nobody\n");
        tls.refreshIfChanged();
        assertFalse(tls.isRevoked(billing.chain()));
    }

    @Test
    void nothingThatWasAppendedIsIgnored() throws IOException {
        byte[] pem = Files.readAllBytes(billing.write(directory, "billing"));
        byte[] der = authority.revoke(shop.certificate());
        byte[] ofWindows = Files.readString(shop.write(directory, "shop")).getBytes(UTF_16LE);
        for (byte[] more : List.of(der, ofWindows, Files.readAllBytes(directory.resolve("shop.key")))) {
            assertThrows(IllegalArgumentException.class, () -> RevocationList.parse(joined(pem, more)));
        }
        assertTrue(RevocationList.parse(joined(authority.revoke(billing.certificate()), der))
                .contains(shop.chain()));
    }

    private static byte[] joined(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .array();
    }

    @Test
    void aReplicaDoesNotStartWithoutItsListOrOnIt() throws IOException {
        Tls usual = authority.replicas(directory, true, 1);
        Path list = directory.resolve("company.crl");
        Tls files = new Tls(usual.certificate(), usual.key(), usual.authority(), true, list);
        assertRefused(files, "tls.withdrawn: cannot be read");
        Files.writeString(list, "billing\n");
        assertRefused(files, "tls.withdrawn: has neither certificates");
        Files.write(list, Files.readAllBytes(usual.of(1).certificate()));
        assertRefused(files, "tls.certificate: was revoked");
    }

    private static void assertRefused(Tls files, String problem) {
        String said = String.valueOf(assertThrows(ConfigException.class, () -> ReplicaTls.open(files, 1))
                .getMessage());
        assertTrue(said.contains(problem), said);
    }
}
