package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Waiting;
import io.lockservice.server.config.CellConfig;
import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Several replicas in one process. */
@Timeout(60)
@Tag("long")
final class EmbeddedCellTest {
    private static final String HOST = "127.0.0.1";

    private final List<Integer> ports = FreePorts.take(9);
    private final BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
    private final HttpClient http = HttpClient.newHttpClient();

    private EmbeddedCell start(Path data) throws Exception {
        List<CellConfig.Member> members = IntStream.range(0, 3)
                .mapToObj(
                        i -> new CellConfig.Member(i + 1, HOST, HOST, ports.get(i), ports.get(3 + i), ports.get(6 + i)))
                .toList();
        return Waiting.result(EmbeddedCell.start(CellConfig.of("paris", members), data, failures::add));
    }

    @Test
    void acceptsMoreEventLoopsAndSaysThatItHasOne(@TempDir Path data) throws Exception {
        CellConfig config = CellConfig.of("paris", List.of(new CellConfig.Member(1, HOST, ports.get(0), 0)))
                .withSettings(Settings.DEFAULT.with(Setting.VERTX_EVENT_LOOPS, 2));
        try (LogLines log = new LogLines(ReplicaServer.class.getName())) {
            Waiting.result(Waiting.result(ReplicaServer.start(config, 1, data, failures::add))
                    .kill());
            assertEquals(1, log.containing("vertx.eventLoops has no effect").size());
        }
    }

    private int ask(EmbeddedCell cell, int replica, String method, String target) throws Exception {
        URI uri = URI.create(cell.replicas().get(replica - 1).url() + target);
        HttpRequest request = HttpRequest.newBuilder(uri)
                .timeout(Duration.ofSeconds(30))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
        return response.statusCode();
    }

    private void awaitWritable(EmbeddedCell cell) throws Exception {
        Waiting.until("the cell takes a write", () -> ask(cell, 1, "PUT", "/v1/files/ls/paris/file") < 400);
    }

    private void awaitStopped(int replica) {
        Waiting.until("the replica stops", () -> !isListening(ports.get(2 + replica)));
    }

    private static boolean isListening(int port) {
        try (Socket open = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return open.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    @Test
    void aReplicaThatIsRemovedStopsAlone(@TempDir Path data) throws Exception {
        EmbeddedCell cell = start(data);
        awaitWritable(cell);
        // The leader refuses until it has heard from all members.
        int removed = Waiting.until(
                "the leader decides", () -> ask(cell, 1, "DELETE", "/v1/cell/replicas/3"), status -> status != 409);
        assertTrue(removed < 300, "status " + removed);
        awaitStopped(3);
        assertEquals(200, ask(cell, 2, "PUT", "/v1/files/ls/paris/file"));
        Waiting.result(cell.stop());

        EmbeddedCell again = start(data);
        awaitWritable(again);
        awaitStopped(3);
        Waiting.result(again.stop());
        assertEquals(List.of(), List.copyOf(failures));
    }
}
