package io.lockservice.server;

import static io.lockservice.process.Capability.SYMBOLIC_LINKS;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Needs;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.recovery.DirectoryOpener;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If a replica cannot start, the caller gets the reason, and everything that was opened is closed. */
final class RefusedStartTest {
    private static final String CELL = "refused";

    @TempDir
    private Path data;

    @Test
    void reportsAPortInUseAndClosesTheDirectory() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String refusal = refusal(taken.getLocalPort());
            assertTrue(refusal.contains("cannot listen on 127.0.0.1:" + taken.getLocalPort()), refusal);
        }
        DirectoryOpener.open(data, CELL, 1).close();
    }

    @Test
    void reportsADnsPortInUseAndClosesTheDirectory() throws Exception {
        // The server opens TCP first, so the port must be free for TCP.
        int port = FreePorts.take(1).get(0);
        try (DatagramSocket taken = new DatagramSocket(port, InetAddress.getLoopbackAddress())) {
            String refusal = String.valueOf(
                    assertThrows(ExecutionException.class, () -> start(0, port)).getMessage());
            assertTrue(taken.isBound());
            assertTrue(refusal.contains("cannot listen on 127.0.0.1:" + port + " for DNS by UDP"), refusal);
        }
        DirectoryOpener.open(data, CELL, 1).close();
    }

    @Test
    void reportsADamagedJournal() throws Exception {
        start(0).stop().toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS);
        Path segment = data.resolve("journal").resolve("segment-0000000000000001.journal");
        byte[] bytes = Files.readAllBytes(segment);
        bytes[0] ^= 1;
        Files.write(segment, bytes);
        String refusal = refusal(0);
        assertTrue(refusal.contains("this is not the header of a journal segment"), refusal);
    }

    /** The caller gets the reason and the process ends. A supervisor restarts it once the disk works again. */
    @Test
    @Needs(SYMBOLIC_LINKS)
    void reportsDataThatCannotBeSetAside() throws Exception {
        start(0).stop().toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS);
        Path segment = data.resolve("journal").resolve("segment-0000000000000001.journal");
        byte[] bytes = Files.readAllBytes(segment);
        bytes[0] ^= 1;
        Files.write(segment, bytes);
        // Without this file, the members come from the configuration, which lists three.
        Files.delete(data.resolve("members"));
        Files.createSymbolicLink(data.resolve("distrusted"), data.resolve("nowhere/at/all"));
        List<Integer> ports = FreePorts.take(3);
        CellConfig three = CellConfig.of(
                CELL,
                List.of(
                        new CellConfig.Member(1, "127.0.0.1", ports.get(0), 0),
                        new CellConfig.Member(2, "127.0.0.1", ports.get(1), 0),
                        new CellConfig.Member(3, "127.0.0.1", ports.get(2), 0)));
        ExecutionException refused = assertThrows(
                ExecutionException.class,
                () -> ReplicaServer.start(three, 1, data, failure -> {})
                        .toCompletionStage()
                        .toCompletableFuture()
                        .get(30, TimeUnit.SECONDS));
        assertTrue(String.valueOf(refused.getMessage()).contains("cannot be used"), refused.getMessage());
        DirectoryOpener.open(data, CELL, 1).close();
    }

    private String refusal(int httpPort) {
        return String.valueOf(
                assertThrows(ExecutionException.class, () -> start(httpPort)).getMessage());
    }

    private ReplicaServer start(int httpPort) throws Exception {
        return start(httpPort, 0);
    }

    private ReplicaServer start(int httpPort, int dnsPort) throws Exception {
        CellConfig config = CellConfig.of(
                CELL, List.of(new CellConfig.Member(1, "127.0.0.1", "127.0.0.1", freePort(), httpPort, dnsPort)));
        return ReplicaServer.start(config, 1, data, failure -> {})
                .toCompletionStage()
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS);
    }

    /** A free port for the bus, which cannot use port 0. */
    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
