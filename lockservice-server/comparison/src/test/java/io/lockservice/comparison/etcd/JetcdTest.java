package io.lockservice.comparison.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcd.jetcd.Client;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class JetcdTest {
    /** A jetcd that was built for another major version of Vert.x compiles, but fails before it connects. */
    @Test
    void aCallReachesTheServer() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Client client = Client.builder()
                        .endpoints("http://127.0.0.1:" + server.getLocalPort())
                        .build()) {
            server.setSoTimeout(60_000);
            var _ = client.getLeaseClient().grant(12);
            try (Socket connection = server.accept()) {
                String preface = "PRI * HTTP/2.0";
                assertEquals(
                        preface,
                        new String(
                                connection.getInputStream().readNBytes(preface.length()), StandardCharsets.US_ASCII));
            }
        }
    }
}
