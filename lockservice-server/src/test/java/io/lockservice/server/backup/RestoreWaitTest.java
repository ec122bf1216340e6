package io.lockservice.server.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.cell.command.ClusterVersion;
import io.lockservice.cell.command.Command;
import io.lockservice.request.ImplicitSession;
import io.lockservice.request.SessionOrigin;
import io.lockservice.wire.Version;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoreWaitTest {
    private static final Name LOCK = new Name("/ls/test/job");
    private static final Name INSTANCE = new Name("/ls/test/services/db/a");

    private Backups old;
    private Path data;

    @BeforeEach
    void prepare(@TempDir Path directory) throws IOException {
        data = directory.resolve("new");
        old = new Backups(directory.resolve("old"));
        old.state.apply(new Command.RaiseLevel(ClusterVersion.of(Version.CURRENT)));
    }

    @Test
    void aOneRequestInstanceNeedsNoWaitBecauseItsSessionNeverGetsALock() throws IOException {
        String session = open(implicit(1), "instance", 86_400_000);
        register(session);
        acquire(session);
        assertNull(old.state.held(LOCK, session));
        assertTrue(old.state.isAlive(session));

        String said = String.join("\n", restore());
        assertTrue(
                said.contains("No session in the backup can hold a lock.\nA holder may be newer than the backup"),
                said);
        assertTrue(said.contains("lock-delays"), said);

        old.apply(ClientCall.of(new Request.DeleteNode(INSTANCE, false, Condition.NONE)));
        assertFalse(old.state.isAlive(session));
    }

    @Test
    void everyOtherSessionCounts() throws IOException {
        acquire(open(implicit(1), "holder", 20_000));
        acquire(open(implicit(2), "waiter", 50_000));
        open(implicit(3), "", 30_000);
        register(open("s", "service", 40_000));
        old.apply(ClientCall.of(new Request.CloseSession(open("t", "done", 1_000), 60_000)));
        assertEquals(
                List.of(
                        "  60000 ms (a delayed close): 'done' may have taken a lock since",
                        "  50000 ms: 'waiter' waits for /ls/test/job",
                        "  40000 ms: 'service' owns /ls/test/services/db/a",
                        "  30000 ms: a client may have taken a lock since",
                        "  20000 ms: 'holder' holds /ls/test/job"),
                named());
    }

    @Test
    void namesTenClientsAndTheLeaseOfTheRest() throws IOException {
        for (int i = 1; i <= 13; i++) {
            open("s" + i, "", i * 1_000L);
        }
        acquire(open("z", "", 13_000));
        List<String> named = named();
        assertEquals("  13000 ms: a client holds /ls/test/job", named.get(0));
        assertEquals(List.of("  4000 ms or less: 4 more"), named.subList(10, named.size()));
    }

    @Test
    void theTextOfUsersIsEscapedAndCut() throws IOException {
        Map<String, String> origin = SessionOrigin.stored(Map.of(), "h".repeat(250), "192.0.2.1");
        old.apply(ClientCall.of(new Request.OpenSession("s", "a\033[2J\nb", 1_000, origin)));
        acquire("s");
        assertEquals(
                List.of("  1000 ms: 'a\\u001b[2J\\u000ab' on " + "h".repeat(200)
                        + "... at 192.0.2.1 holds /ls/test/job"),
                named());
    }

    private static String implicit(int key) {
        return ImplicitSession.prefix(key) + "_secret";
    }

    private String open(String id, String client, long leaseMs) {
        old.apply(ClientCall.of(new Request.OpenSession(id, client, leaseMs, Map.of())));
        return id;
    }

    private void register(String session) {
        old.apply(ClientCall.of(new Request.Register(INSTANCE, Content.EMPTY), session));
    }

    private void acquire(String session) {
        old.apply(ClientCall.of(
                new Request.Acquire(LOCK, LockMode.EXCLUSIVE, 1_000, false, LockCreation.PERMANENT, ""), session));
    }

    private List<String> named() throws IOException {
        return restore().stream().filter(line -> line.matches(" +\\d+ ms.*")).toList();
    }

    private List<String> restore() throws IOException {
        return Restoration.of(old.take().file(), Backups.CONFIG, 1, data, System.currentTimeMillis(), step -> {})
                .lines();
    }
}
