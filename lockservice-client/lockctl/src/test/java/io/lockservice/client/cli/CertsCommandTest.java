package io.lockservice.client.cli;

import static io.lockservice.process.Waiting.result;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.StaticToken;
import io.lockservice.client.certs.CertificateDirectory;
import io.lockservice.client.credentials.SecureReplica;
import io.lockservice.text.SavedText;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code lockctl certs}, and how all commands use what it creates. */
@Timeout(60)
@Tag("long")
class CertsCommandTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    private Ran certs(String... arguments) {
        String[] all = new String[arguments.length + 3];
        all[0] = "certs";
        all[1] = "--dir";
        all[2] = directory.resolve("certs").toString();
        System.arraycopy(arguments, 0, all, 3, arguments.length);
        return Ran.with(Map.of(), "", all);
    }

    @Test
    void oneCommandCreatesAllAndSaysWhat() {
        String out = certs("--replica", "127.0.0.1", "--replica", "4=lock-4.example,10.0.0.4", "--client", "operator")
                .done()
                .out();
        assertEquals(5, out.lines().count(), out);
        assertTrue(out.contains("created  127.0.0.1, ::1, localhost"), out);
        assertTrue(out.contains("created  10.0.0.4, lock-4.example"), out);
        assertTrue(Files.exists(directory.resolve("certs/replica-4.key")));
        JsonNode renewed = certs("--renew", "--json").done().json().path("certificates");
        assertEquals("kept", renewed.path(0).path("change").asText());
        assertEquals("renewed", renewed.path(3).path("change").asText());
        certs("--replica", "lock-1.example").failed(1, "renew it to change that");
    }

    @Test
    void withoutNamesTheCertificatesAreForACellOnThisMachine() {
        String first = certs().done().out();
        assertEquals(
                List.of("NAME", "authority", "replica-1", "replica-2", "replica-3", "operator"),
                first.lines().map(line -> line.split(" ", 2)[0]).toList());
        assertTrue(first.contains("127.0.0.1, ::1, localhost"), first);
        String second = certs().done().out();
        assertEquals(5, second.lines().filter(line -> line.contains("kept")).count(), second);
    }

    @Test
    void aCertificateThatExpiresSoonIsMentioned() {
        certs("--client", "operator", "--days", "2").done();
        Ran again = certs("--client", "operator");
        assertTrue(again.err().contains("expires on") && again.err().contains("--renew"), again::toString);
    }

    @Test
    void aWithdrawnCertificateMakesRoomForOneWithANewKey() throws IOException {
        certs("--client", "billing", "--client", "shop").done();
        Path certs = directory.resolve("certs");
        String billing = Files.readString(certs.resolve("billing.pem"));
        String key = Files.readString(certs.resolve("billing.key"));
        String shop = Files.readString(certs.resolve("shop.pem"));
        certs("--revoke", "billing", "--revoke", "../certs/shop").failed(1, "has no certificate of '../certs/shop'");
        certs("--revoke", "authority").failed(1, "cannot be revoked");
        certs("--revoke", "billing", "--renew").failed(2, "either --renew or --revoke");
        assertTrue(Files.notExists(certs.resolve("withdrawn.txt")));

        Ran replaced = certs("--revoke", "billing", "--client", "billing");
        assertTrue(replaced.out().matches("(?s).*billing .* withdrawn.*billing .* created.*"), replaced::toString);
        assertTrue(replaced.err().contains("withdrawn.txt to each replica"), replaced::toString);
        assertNotEquals(key, Files.readString(certs.resolve("billing.key")));

        Files.move(certs.resolve("authority.key"), directory.resolve("safe"));
        certs("--revoke", "shop");
        String list = Files.readString(certs.resolve("withdrawn.txt"));
        assertTrue(list.startsWith("# billing, revoked on ") && list.contains(billing) && list.contains(shop), list);
        assertTrue(Files.notExists(certs.resolve("shop.pem")) && Files.notExists(certs.resolve("shop.key")));
    }

    @Test
    void aTokenIsAddedToAFileThatWindowsHasSaved() throws IOException {
        StaticToken shop = StaticToken.of("shop", "secret");
        Path file = Files.writeString(directory.resolve("tokens.txt"), "\ufeff" + shop.line() + "\r\n");
        String token = Ran.with(Map.of(), "", "token", "alice", "--add-to", file.toString())
                .done()
                .out()
                .strip();
        assertEquals(
                List.of(shop, StaticToken.of("alice", token)),
                StaticToken.parse(SavedText.decode(Files.readAllBytes(file))));
    }

    @Test
    void everyCommandUsesTheFiles() throws IOException {
        certs("--replica", "127.0.0.1", "--client", "operator").done();
        CertificateDirectory files =
                new CertificateDirectory(directory.resolve("certs"), Clock.systemUTC(), Duration.ofDays(1));
        Path token = Files.writeString(directory.resolve("token"), "secret\n");
        Vertx vertx = Vertx.vertx();
        try {
            SecureReplica replica = new SecureReplica(vertx, files);
            Map<String, String> environment = Map.of(
                    "LOCKSERVICE_CELL", replica.url(),
                    "LOCKSERVICE_AUTHORITY", files.authority().toString(),
                    "LOCKSERVICE_CERTIFICATE", files.certificate("operator").toString(),
                    "LOCKSERVICE_BEARER_TOKEN_FILE", token.toString());
            JsonNode status =
                    Ran.with(environment, "", "status", "--json").done().json();
            assertEquals("CN=operator", status.path("client").asText());
            assertEquals("Bearer secret", status.path("authorization").asText());
            Path backup = directory.resolve("backup");
            Ran.with(environment, "", "backup", "--quiet", backup.toString()).done();
            assertEquals(status.toString(), Files.readString(backup), "streams, too");

            String[] untrusted = {"--timeout", "1", "--cell", replica.url(), "backup", backup.toString()};
            Ran.with(Map.of(), "", untrusted).failed(3, "no secure connection to the cell. Check --authority");
            untrusted[4] = "cat";
            untrusted[5] = "/ls/local/x";
            Ran.with(Map.of(), "", untrusted).failed(3, "no secure connection to the cell. Check --authority");
        } finally {
            result(vertx.close());
        }
    }
}
