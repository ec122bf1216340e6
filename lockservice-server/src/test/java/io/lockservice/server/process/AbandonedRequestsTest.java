package io.lockservice.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.process.CellProcesses;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A suspended replica must not execute requests later whose clients have given up. */
@Timeout(120)
@Tag("slow")
final class AbandonedRequestsTest {
    private static final long STOPPED_NANOS = TimeUnit.SECONDS.toNanos(3);

    @Test
    void requestsInTheSocketsOfASuspendedReplicaAreNotExecutedLater(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory)) {
            cell.startAll();
            int leader = cell.awaitLeader(0);
            int follower = leader % CellProcesses.REPLICAS + 1;
            RetryingClient client = new RetryingClient(cell, leader, () -> {});
            String session = client.ask(
                            "POST", "/v1/sessions", null, "{\"leaseMs\":600000}".getBytes(StandardCharsets.UTF_8))
                    .json()
                    .path("session")
                    .asText();
            cell.signal(follower, "STOP");
            try (Socket waits = asks(cell, follower, session, "too-late", "Lockservice-Timeout-Ms: 1000\r\n")) {
                asks(cell, follower, session, "left", "").close();
                LockSupport.parkNanos(STOPPED_NANOS);
                cell.signal(follower, "CONT");
                String status = new String(waits.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
                assertEquals("HTTP/1.1 503", status);
            }
            RetryingClient same = new RetryingClient(cell, follower, () -> {});
            JsonNode held = same.ask("GET", "/v1/sessions/" + session, null, new byte[0])
                    .json()
                    .path("locks");
            assertEquals(0, held.size(), held.toString());
        }
    }

    private static Socket asks(CellProcesses cell, int replica, String session, String lock, String header)
            throws IOException {
        URI uri = cell.uri(replica, "/v1/locks/ls/test/" + lock);
        Socket socket = new Socket(uri.getHost(), uri.getPort());
        String request = "PUT " + uri.getPath() + " HTTP/1.1\r\nHost: localhost\r\nLockservice-Session: " + session
                + "\r\n" + header + "Content-Length: 0\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }
}
