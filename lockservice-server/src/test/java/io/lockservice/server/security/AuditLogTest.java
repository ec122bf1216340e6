package io.lockservice.server.security;

import static io.lockservice.process.Capability.POSIX_MODES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.TraceId;
import io.lockservice.process.Needs;
import io.lockservice.server.security.Identity.Credentials;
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
    private static final Identity ALICE = new Identity("alice", true, Credentials.TOKEN, Long.MAX_VALUE);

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
            AuditDescription what = new AuditDescription("force-release", "/ls/local/\"ä");
            log.record(new Audit.Author(ALICE, "127.0.0.1", "it hangs", trace), List.of(what), Audit.DONE);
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
                record(log, ALICE, new AuditDescription("move-leader", "2"), Audit.DONE);
            }
        }
        assertEquals(2, lines("audit.0.log").size());
    }

    @Test
    @Needs(POSIX_MODES)
    void aFullFileIsReplacedAndTheOldestOneDeleted() throws IOException {
        try (AuditLog log = open(1_000)) {
            for (int i = 0; i < 50; i++) {
                record(log, ALICE, new AuditDescription("move-leader", "" + i), Audit.DONE);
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
                record(log, ALICE, new AuditDescription("PUT", "/v1/files/ls/local/a"), "permission-denied");
            }
            record(log, ALICE, new AuditDescription("move-leader", "2"), Audit.DONE);
            now = now.plusSeconds(1);
            record(log, ALICE, new AuditDescription("PUT", "/v1/files/ls/local/a"), "permission-denied");
        }
        List<String> lines = lines("audit.refusals.0.log");
        assertEquals(11, lines.size());
        assertEquals(90, new JsonObject(lines.get(10)).getInteger("refusalsLeftOut"));
        assertEquals(1, lines("audit.0.log").size());
    }

    @Test
    void onlyOperatorsPushChangesOut() throws IOException {
        for (int start = 0; start < 3; start++) {
            try (AuditLog log = open(10_000)) {
                if (start == 0) {
                    record(log, ALICE, new AuditDescription("force-release", "/ls/local/first"), Audit.DONE);
                }
                for (int i = 0; i < 300; i++) {
                    now = now.plusSeconds(1);
                    record(log, ALICE, new AuditDescription("force-release", "/ls/local/a"), "no-such-node");
                    record(log, team("team-" + i), new AuditDescription("set-acl", "/ls/local/" + i), Audit.DONE);
                }
            }
        }
        assertEquals("/ls/local/first", new JsonObject(lines("audit.0.log").get(0)).getString("target"));
        List<String> overflow = lines("audit.overflow.0.log");
        assertEquals("/ls/local/299", new JsonObject(overflow.get(overflow.size() - 1)).getString("target"));
    }

    @Test
    void theFloodOfOnePrincipalLeavesRoomForOthers() throws IOException {
        try (AuditLog log = open(100_000)) {
            for (int i = 0; i < 500; i++) {
                record(log, team("loud"), new AuditDescription("set-acl", "/ls/local/loud"), Audit.DONE);
            }
            record(log, team("quiet"), new AuditDescription("set-acl", "/ls/local/quiet"), Audit.DONE);
        }
        List<String> lines = lines("audit.0.log");
        assertEquals("quiet", new JsonObject(lines.get(lines.size() - 1)).getString("principal"));
        assertEquals(501, lines.size() + lines("audit.overflow.0.log").size());
    }

    @Test
    void aRefusalIsShortAndItsControlCharactersStayText() throws IOException {
        String controls = "\n" + (char) 0x9b + (char) 0x202e + (char) 0x2028;
        try (AuditLog log = open(1_000_000)) {
            record(
                    log,
                    ALICE,
                    new AuditDescription("X".repeat(9_000), controls + "x".repeat(9_000)),
                    "unauthenticated");
        }
        String line = lines("audit.refusals.0.log").get(0);
        assertTrue(line.length() < 800 && line.chars().allMatch(c -> c >= ' ' && c <= '~'), line);
        assertEquals(controls + "x".repeat(252) + "...", new JsonObject(line).getString("target"));
    }

    @Test
    void halfALineDoesNotSpoilTheNextOne() throws IOException {
        Files.writeString(Files.createDirectory(directory.resolve("100%")).resolve("audit.0.log"), "{\"time\":");
        try (AuditLog log = open(1_000_000)) {
            record(log, ALICE, new AuditDescription("move-leader", "2"), Audit.DONE);
        }
        assertEquals("2", new JsonObject(lines("audit.0.log").get(1)).getString("target"));
    }

    private static Identity team(String name) {
        return new Identity(name, false, Credentials.TOKEN, Long.MAX_VALUE);
    }

    private static void record(AuditLog log, Identity who, AuditDescription what, String outcome) {
        log.record(new Audit.Author(who, "127.0.0.1", "", null), List.of(what), outcome);
    }
}
