package io.lockservice.server.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.TraceId;
import io.lockservice.server.security.Identity.Proof;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuditLogTest {
    private static final Identity ALICE = new Identity("alice", true, Proof.TOKEN, Long.MAX_VALUE);

    private Instant now = Instant.parse("2030-01-02T03:04:05.678Z");

    @TempDir
    private Path directory;

    private AuditLog open(long fileBytes) throws IOException {
        return AuditLog.open(directory.resolve("100%"), 2, fileBytes, 3, () -> now);
    }

    private List<String> lines(String file) throws IOException {
        return Files.readAllLines(directory.resolve("100%").resolve(file));
    }

    @Test
    void anActionIsOneLineOfJson() throws IOException {
        TraceId trace = new TraceId(0x4bf92f3577b34da6L, 0xa3ce929d0e0e4736L);
        try (AuditLog log = open(1_000_000)) {
            Audited what = new Audited("force-release", "/ls/local/\"ä").because("it hangs");
            log.record(ALICE, "127.0.0.1", what, Audit.DONE, trace);
        }
        List<String> lines = lines("audit.0.log");
        assertEquals(1, lines.size());
        JsonObject expected = new JsonObject()
                .put("time", "2030-01-02T03:04:05.678Z")
                .put("replica", 2)
                .put("principal", "alice")
                .put("proof", "token")
                .put("from", "127.0.0.1")
                .put("action", "force-release")
                .put("target", "/ls/local/\"ä")
                .put("outcome", "done")
                .put("traceId", "4bf92f3577b34da6a3ce929d0e0e4736")
                .put("reason", "it hangs");
        assertEquals(expected, new JsonObject(lines.get(0)));
    }

    @Test
    void aRestartAppendsToTheSameFile() throws IOException {
        for (int i = 0; i < 2; i++) {
            try (AuditLog log = open(1_000_000)) {
                log.record(ALICE, "127.0.0.1", new Audited("move-leader", "2"), Audit.DONE, null);
            }
        }
        assertEquals(2, lines("audit.0.log").size());
    }

    @Test
    void aFullFileIsReplacedAndTheOldestOneDeleted() throws IOException {
        try (AuditLog log = open(1_000)) {
            for (int i = 0; i < 50; i++) {
                log.record(ALICE, "127.0.0.1", new Audited("move-leader", "" + i), Audit.DONE, null);
            }
        }
        List<String> newest = lines("audit.0.log");
        assertEquals("49", new JsonObject(newest.get(newest.size() - 1)).getString("target"));
        assertTrue(Files.exists(directory.resolve("100%/audit.2.log")));
        assertTrue(Files.notExists(directory.resolve("100%/audit.3.log")));
        for (String name : List.of("audit.0.log", "audit.2.log")) {
            assertEquals(
                    "rw-------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(
                            directory.resolve("100%").resolve(name))));
        }
    }

    @Test
    void refusalsCannotFillTheDisk() throws IOException {
        try (AuditLog log = open(1_000_000)) {
            for (int i = 0; i < 100; i++) {
                log.record(ALICE, "127.0.0.1", new Audited("PUT", "/v1/files/ls/local/a"), "permission-denied", null);
            }
            log.record(ALICE, "127.0.0.1", new Audited("move-leader", "2"), Audit.DONE, null);
            now = now.plusSeconds(1);
            log.record(ALICE, "127.0.0.1", new Audited("PUT", "/v1/files/ls/local/a"), "permission-denied", null);
        }
        List<String> lines = lines("audit.0.log");
        assertEquals(12, lines.size());
        assertEquals(90, new JsonObject(lines.get(11)).getInteger("refusalsLeftOut"));
    }
}
