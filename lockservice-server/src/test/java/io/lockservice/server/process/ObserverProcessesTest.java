package io.lockservice.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.derived.DerivedState;
import io.lockservice.derived.ReplicaProbe;
import io.lockservice.process.CellProcesses;
import io.lockservice.process.Waiting;
import io.lockservice.server.backup.Restoration;
import io.lockservice.server.config.ConfigFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replica 1 is the only voter, and the cell's file lists 2 as an observer. */
@Tag("long")
final class ObserverProcessesTest {
    private static final String FILE = "/v1/files/ls/test/f";
    private static final String STALE = FILE + "?consistency=stale";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private Path directory;
    private CellProcesses cell;

    @BeforeEach
    void prepare(@TempDir Path temporary) throws IOException {
        directory = temporary;
        cell = new CellProcesses(directory, "-Xmx512m");
        cell.members(2);
        cell.openDns();
        cell.openZooKeeper();
        cell.observer(2);
    }

    @AfterEach
    void stop() {
        cell.close();
    }

    @Test
    void anObserverServesFromItsFirstStartToItsRemoval() throws Exception {
        cell.start(2);
        await(2, "/health/ready", "in no cell yet.*\"role\":\"observer\"");
        cell.start(1);
        awaitObserver(2);
        servesEachPort();
        staysUsefulWithoutALeader();

        cell.kill(2);
        Files.move(cell.data(2), directory.resolve("lost"));
        cell.start(2);
        awaitObserver(2);
        await(2, STALE, "kept");

        assertEquals(
                1,
                cell.awaitCell(status -> status.has("observers"))
                        .get("replicas")
                        .size());
        assertEquals(202, send(1, "DELETE", "/v1/cell/replicas/2", "").statusCode());
        assertEnds(2, 0);
        cell.start(2);
        assertEnds(2, 0);
        cell.awaitCell(status -> !status.has("observers"));
    }

    private void servesEachPort() throws Exception {
        assertEquals(201, send(2, "PUT", FILE, "kept").statusCode());
        await(2, FILE, "kept");
        assertEquals(-1, ageMs(FILE));
        await(2, "/v1/events?name=/ls/test/f&since=0&waitMs=1000", "node-created");

        String instance = "{\"address\":\"192.0.2.1\",\"port\":80,\"leaseMs\":3600000}";
        assertEquals(201, send(2, "PUT", "/v1/services/web/a", instance).statusCode());
        await(2, "/v1/services/web", "192.0.2.1");
        // This compares the answers of DNS with the registry.
        DerivedState.check(new ReplicaProbe(cell.uri(2, "").toString(), cell.dnsPort(2), null));

        int port = URI.create("//" + cell.zooKeeper(2)).getPort();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) Waiting.PATIENCE.toMillis());
            // ZooKeeper's request for a new session has only its length, a timeout, and the length of an empty
            // password.
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(48)
                            .putInt(44)
                            .putInt(16, 30_000)
                            .putInt(28, 16)
                            .array());
            assertNotEquals(
                    0, ByteBuffer.wrap(socket.getInputStream().readNBytes(20)).getLong(12), "the session's id");
        }
    }

    private void staysUsefulWithoutALeader() throws Exception {
        cell.signal(1, "STOP");
        await(2, "/health/ready", "no leader");
        Waiting.until("the state grows old", () -> ageMs(STALE) > 2_000);
        assertEquals("kept", send(2, "GET", STALE, "").body());
        await(2, "/metrics", "lockservice_state_age_seconds\\S+ [1-9]");
        await(2, "/metrics", "lockservice_replica_observer\\S+ 1");
        assertEquals(200, send(2, "GET", "/health/may-stop", "").statusCode());
        assertEquals(503, send(2, "GET", "/health/may-stop?replica=1", "").statusCode());
        cell.signal(1, "CONT");
        Waiting.until("the state is current", () -> ageMs(STALE), ms -> ms >= 0 && ms < 2_000);
    }

    @Test
    void anObserverStopsIfItsHeapIsTooSmall() throws Exception {
        cell.start(1);
        cell.startThrough("env", "_JAVA_OPTIONS=-Xmx96m");
        cell.start(2);
        awaitObserver(2);

        for (int i = 0; i < 200 && cell.process(2).isAlive(); i++) {
            assertEquals(201, send(1, "PUT", FILE + i, "x".repeat(250_000)).statusCode());
        }
        assertEnds(2, 2);
        assertTrue(cell.log(2).contains("has outgrown the heap of this observer"), cell.log(2));
        await(1, "/metrics", "lockservice_peer_observer\\S+ 1");
        await(1, "/metrics", "lockservice_peer_reachable\\S+ 0");
        cell.start(2);
        assertEnds(2, 2);
        cell.startThrough();
        cell.start(2);
        awaitObserver(2);
    }

    @Test
    void anEmptyVoterWaitsForItsObserverButARestoredOneDoesNot() throws Exception {
        cell.start(1);
        await(1, "/health/ready", "waiting for \\[2]");
        Waiting.until("the log names the observer", () -> cell.log(1).contains("waiting for [2]"));
        cell.start(2);
        awaitObserver(2);
        assertEquals(201, send(1, "PUT", FILE, "kept").statusCode());
        Path backup = directory.resolve("backup");
        http.send(
                HttpRequest.newBuilder(cell.uri(1, "/v1/cell/checkpoint")).build(),
                HttpResponse.BodyHandlers.ofFile(backup));
        cell.kill(1);
        cell.kill(2);
        Files.move(cell.data(1), directory.resolve("lost"));

        Restoration.of(backup, ConfigFile.read(cell.config()), 1, cell.data(1), System.currentTimeMillis(), step -> {});
        cell.start(1);
        await(1, FILE, "kept");
    }

    private void assertEnds(int id, int status) throws Exception {
        cell.awaitExit(id);
        assertEquals(status, cell.process(id).exitValue(), cell.log(id));
    }

    private long ageMs(String path) throws Exception {
        return send(2, "GET", path, "")
                .headers()
                .firstValueAsLong("Lockservice-State-Age-Ms")
                .orElse(-1);
    }

    private void awaitObserver(int id) {
        await(id, "/health/ready", "\"ready\":true,\"role\":\"observer\"");
    }

    private void await(int id, String path, String pattern) {
        Waiting.await(path + " has " + pattern)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(
                        () -> send(id, "GET", path, "").body(),
                        Pattern.compile(pattern).asPredicate());
    }

    private HttpResponse<String> send(int id, String method, String path, String body)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(cell.uri(id, path))
                .timeout(Waiting.PATIENCE)
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }
}
