package io.lockservice.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.CellException;
import io.lockservice.Hold;
import io.lockservice.LockLostException;
import io.lockservice.LockService;
import io.lockservice.UnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs with the class path of an application: the kit and the self-contained client. */
@Timeout(600)
@WithTestCell
@Tag("long")
class KitIT {
    @Test
    void theTestsSeeNoLibraryOfTheCell() {
        for (String name :
                List.of("io/vertx/core/Vertx", "io/netty/buffer/ByteBuf", "io/lockservice/server/EmbeddedCell")) {
            assertNull(getClass().getResource("/" + name + ".class"), name);
        }
    }

    @Test
    void theApplicationFindsTheSharedCellThroughItsNetwork(TestCell cell) throws Exception {
        try (LockService application =
                        LockService.builder().timeout(Duration.ofMinutes(2)).connect();
                LockService impatient =
                        LockService.builder().timeout(Duration.ofSeconds(1)).connect()) {
            application.write("/ls/local/found", "yes");
            assertEquals(
                    "yes",
                    cell.client("test").read("/ls/local/found").orElseThrow().text());
            cell.partition(TestCell.APPLICATION);
            assertThrows(UnavailableException.class, () -> impatient.read("/ls/local/found"));
            cell.heal(TestCell.APPLICATION);
            assertTrue(application.delete("/ls/local/found"));
        }
        assertThrows(IllegalStateException.class, cell::close);
        assertThrows(IllegalArgumentException.class, () -> cell.expire(TestCell.APPLICATION));
    }

    @Test
    void theApplicationCanBeExpiredAndPaused(TestCell cell) throws Exception {
        try (LockService application =
                LockService.builder().lease(Duration.ofSeconds(4)).connect()) {
            Hold expired = application.lock("/ls/local/application");
            cell.expire(TestCell.APPLICATION);
            assertFalse(expired.isHeld());
            assertThrows(LockLostException.class, expired::close);

            Hold paused = application.lock(expired.name());
            cell.pause(TestCell.APPLICATION, Duration.ofMinutes(10));
            assertTrue(cell.client("successor").lock(paused.name()).token() > paused.token());
            cell.resume(TestCell.APPLICATION);
            assertThrows(LockLostException.class, paused::close);
        }
    }

    @Test
    void aLockOutlastsReplicasButNotItsLease(TestCell cell) throws Exception {
        Hold hold = cell.client("a", Duration.ofMinutes(10)).lock("/ls/local/outlasting");
        int killed = cell.killLeader();
        assertNotEquals(killed, cell.leader());
        cell.restart(killed);
        cell.cut("a");
        assertEquals("a", cell.client("b").leader(hold.name()).orElseThrow().client());

        CompletableFuture<ClassLoader> loaderOfListeners = new CompletableFuture<>();
        hold.onLost(() -> loaderOfListeners.complete(Thread.currentThread().getContextClassLoader()));
        cell.expire("a");
        assertSame(getClass().getClassLoader(), loaderOfListeners.get());

        Hold paused = cell.client("c", Duration.ofSeconds(2)).lock(hold.name());
        cell.pause("c", Duration.ofMinutes(10));
        cell.client("b").lock(hold.name());
        assertFalse(paused.isHeld());
    }

    @Test
    void aClosedClientIsReplaced(TestCell cell) throws Exception {
        LockService first = cell.client("restarting");
        assertSame(first, cell.client("restarting"));
        first.close();
        Hold hold = cell.client("restarting").lock("/ls/local/restarted");
        cell.expire("restarting");
        hold.waitLost();
    }

    @Test
    void aCellOfItsOwnHasTlsAndLimits() throws Exception {
        try (TestCell cell = TestCell.builder()
                .replicas(1)
                .secured(true)
                .setting("files.maxContentBytes", 4_096)
                .start()) {
            LockService billing = cell.client("billing");
            assertTrue(billing.request("GET", "/v1/whoami", "").contains("\"principal\":\"billing\""));
            assertEquals(
                    "content-too-large",
                    assertThrows(CellException.class, () -> billing.write("/ls/local/large", new byte[5_000]))
                            .code());
        }
        assertThrows(IllegalArgumentException.class, TestCell.builder().replicas(0)::start);
    }

    /** NoticesIT checks the runnable jars. The kit has no JMustache, and takes most texts from the server's jar. */
    @ParameterizedTest
    @ValueSource(strings = {"../target/lockctl.jar", "../../lockservice-server/target/lockservice-server.jar"})
    void theKitKeepsTheNoticesOf(String path) throws IOException {
        try (ZipFile runnable = new ZipFile(path);
                ZipFile kit = new ZipFile("target/classes/io/lockservice/testkit/cell.jar")) {
            List<String> names = runnable.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> !name.endsWith(".class") && !name.contains("jmustache"))
                    .filter(name -> name.contains("LICENSE") || name.contains("NOTICE"))
                    .toList();
            assertFalse(names.isEmpty());
            for (String name : names) {
                assertTrue(lines(kit, name).containsAll(lines(runnable, name)), name);
            }
        }
    }

    private static List<String> lines(ZipFile jar, String name) throws IOException {
        ZipEntry entry = jar.getEntry(name);
        assertNotNull(entry, name);
        return new String(jar.getInputStream(entry).readAllBytes(), UTF_8)
                .lines()
                .toList();
    }

    @Test
    void theManualHasTheTestThatRuns() throws Exception {
        String test = Files.readString(Path.of("src/test/java/com/example/worker/WorkerIT.java"));
        String printed = test.substring(test.indexOf("import ")).replace("WorkerIT", "WorkerTest");
        assertTrue(Files.readString(Path.of("../../docs/using/testing.md")).contains(printed));
    }
}
