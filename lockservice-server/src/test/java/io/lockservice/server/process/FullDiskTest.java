package io.lockservice.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import io.lockservice.process.Programs;
import io.lockservice.process.Waiting;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Another program fills the disks. The cell refuses what makes its state larger and serves everything else. Once there is disk
 * space again, it serves all requests without help. The test needs the right to mount a file system.
 */
@Tag("slow")
final class FullDiskTest {
    private static final int DISK_MIB = 192;
    private static final String SMALLEST = """
            journal: {segmentBytes: 16777216}
            disk: {lowBytes: 16777216, reserveBytes: 16777216}
            """;

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void aCellWhoseDisksAreFullRefusesGrowthAndRecoversByItself(@TempDir Path directory) throws Exception {
        mount(directory);
        try (CellProcesses cell = new CellProcesses(directory)) {
            cell.configure(SMALLEST);
            cell.startAll();
            int leader = cell.awaitLeader(0);
            cell.awaitAllCaughtUp();
            for (int id = 1; id <= CellProcesses.REPLICAS; id++) {
                awaitReserve(directory, id);
            }
            String session = open(cell, leader);
            assertEquals(201, ask(cell, leader, "PUT", "/v1/files/ls/test/kept", session, "old"));
            assertEquals(201, ask(cell, leader, "PUT", "/v1/files/ls/test/doomed", session, "old"));
            assertEquals(200, ask(cell, leader, "PUT", "/v1/locks/ls/test/kept", session, "{}"));

            Path filler = directory.resolve("filler");
            fill(filler);
            await(cell, leader, "PUT", "/v1/files/ls/test/kept", "new", 507);
            for (int id = 1; id <= CellProcesses.REPLICAS; id++) {
                awaitPage(cell, id, "/health/ready", "The disk of this replica is");
                awaitPage(cell, id, "/metrics", "(?m)^lockservice_disk_low\\{.*} 1");
                await(cell, id, "GET", "/health/ready", "", 200);
            }
            assertEquals(507, ask(cell, leader, "POST", "/v1/sessions", null, "{}"));
            assertEquals(507, ask(cell, leader, "PUT", "/v1/locks/ls/test/doomed", session, "{}"));
            assertEquals(200, ask(cell, leader, "POST", "/v1/sessions/" + session + "/keepalive", null, "{}"));
            assertEquals(200, ask(cell, leader, "GET", "/v1/files/ls/test/kept", null, ""));
            assertEquals(200, ask(cell, leader, "PUT", "/v1/locks/ls/test/kept", session, "{}"));
            assertEquals(200, ask(cell, leader, "DELETE", "/v1/locks/ls/test/kept", session, ""));
            assertEquals(204, ask(cell, leader, "DELETE", "/v1/nodes/ls/test/doomed", null, ""));
            assertEquals(204, ask(cell, leader, "DELETE", "/v1/sessions/" + session, null, ""));

            Files.delete(filler);
            await(cell, leader, "PUT", "/v1/files/ls/test/kept", "new", 200);
            for (int id = 1; id <= CellProcesses.REPLICAS; id++) {
                awaitPage(cell, id, "/metrics", "(?m)^lockservice_disk_low\\{.*} 0");
                assertTrue(cell.process(id).isAlive(), "replica " + id + " is alive");
            }
        } finally {
            Programs.run(List.of("umount", "-l", directory.toString()));
        }
    }

    private static void mount(Path directory) throws IOException, InterruptedException {
        String size = "size=" + DISK_MIB + "m";
        Programs.Result mounted =
                Programs.run(List.of("mount", "-t", "tmpfs", "-o", size, "lockservice-test", directory.toString()));
        assertEquals(0, mounted.status(), "this test mounts a file system, so run it as root: " + mounted.output());
    }

    private static void awaitReserve(Path directory, int id) {
        Path reserve = directory.resolve("data-" + id).resolve("journal").resolve("reserve");
        Waiting.until(reserve + " is made", () -> Files.exists(reserve));
    }

    /** Uses up the remaining disk space. */
    private static void fill(Path filler) throws IOException {
        ByteBuffer piece = ByteBuffer.allocate(1 << 16);
        try (FileChannel channel = FileChannel.open(filler, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            while (Files.getFileStore(filler).getUsableSpace() > 0) {
                channel.write(piece.clear());
            }
        } catch (IOException full) {
            assertTrue(Files.getFileStore(filler).getUsableSpace() < (1 << 20), full.toString());
        }
    }

    private String open(CellProcesses cell, int replica) throws Exception {
        HttpResponse<String> answer = send(cell, replica, "POST", "/v1/sessions", null, "{\"leaseMs\":600000}");
        assertEquals(201, answer.statusCode(), answer.body());
        return answer.body().replaceAll(".*\"session\":\"([^\"]+)\".*", "$1");
    }

    private void awaitPage(CellProcesses cell, int replica, String path, String pattern) throws Exception {
        HttpRequest get = HttpRequest.newBuilder(cell.uri(replica, path)).build();
        Waiting.until(
                path + " has " + pattern,
                () -> http.send(get, HttpResponse.BodyHandlers.ofString()).body(),
                Pattern.compile(pattern).asPredicate());
    }

    private void await(CellProcesses cell, int replica, String method, String path, String body, int wanted)
            throws Exception {
        Waiting.until(
                method + " " + path + " gets " + wanted,
                () -> ask(cell, replica, method, path, null, body),
                status -> status == wanted);
    }

    private int ask(CellProcesses cell, int replica, String method, String path, @Nullable String session, String body)
            throws Exception {
        return send(cell, replica, method, path, session, body).statusCode();
    }

    private HttpResponse<String> send(
            CellProcesses cell, int replica, String method, String path, @Nullable String session, String body)
            throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(cell.uri(replica, path))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (session != null) {
            request.header("Lockservice-Session", session);
        }
        if (body.startsWith("{")) {
            request.header("Content-Type", "application/json");
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
