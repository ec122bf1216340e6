package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.local.LocalCell;
import io.lockservice.server.tls.TestAuthority;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A connection ends with the certificate that it was opened with, so that its client connects again with a new one. */
@Timeout(120)
@Tag("long")
class EndedCertificateTest {
    /** Less than the time after which a replica closes any idle connection. */
    private static final int READ_TIMEOUT_MS = 40_000;

    private final TestAuthority authority = new TestAuthority("authority");
    private final TestAuthority other = new TestAuthority("other");

    @ParameterizedTest(name = "revoked, or else its CA removed: {0}")
    @ValueSource(booleans = {true, false})
    void idleWaitingAndStreamingConnectionsClose(boolean revokes, @TempDir Path directory) throws Exception {
        Path certs = Files.createDirectory(directory.resolve("certs"));
        authority.replicas(certs, true, 1);
        Path trusted = certs.resolve("authority.pem");
        Files.writeString(trusted, Files.readString(trusted) + Files.readString(other.write(directory)));
        TestAuthority.Owner ending = other.sign("operator");
        try (LocalCell cell = new LocalCell(directory, 1, "tls: {http: true}")) {
            cell.start(1);
            URI url = URI.create(cell.replica(1).url());
            try (Socket idle = connect(url, ending);
                    Socket waiting = connect(url, ending);
                    Socket streaming = connect(url, ending);
                    Socket valid = connect(url, authority.sign("operator"))) {
                send(waiting, "GET /v1/events?name=/ls/local/quiet&waitMs=60000", "");
                send(streaming, "GET /v1/events?name=/ls/local/quiet", "Accept: text/event-stream\r\n");
                assertEquals("http/1.1 200", head(streaming).substring(0, 12));

                if (revokes) {
                    Files.move(ending.write(directory, "ending"), certs.resolve("withdrawn.txt"));
                } else {
                    Files.move(authority.write(directory), trusted, StandardCopyOption.ATOMIC_MOVE);
                }

                String refusal = head(waiting);
                assertTrue(refusal.startsWith("http/1.1 401") && refusal.contains("connection: close"), refusal);
                assertTrue(rest(waiting).contains("unauthenticated"));
                assertTrue(rest(streaming).contains("unauthenticated"));
                assertEquals("", rest(idle));
                assertIsServed(valid);
            }
        }
    }

    private Socket connect(URI url, TestAuthority.Owner owner) throws Exception {
        Socket socket = authority.trustedBy(owner).getSocketFactory().createSocket(url.getHost(), url.getPort());
        socket.setSoTimeout(READ_TIMEOUT_MS);
        assertIsServed(socket);
        return socket;
    }

    private static void assertIsServed(Socket socket) throws IOException {
        send(socket, "HEAD /v1/whoami", "");
        assertEquals("http/1.1 200", head(socket).substring(0, 12));
    }

    private static void send(Socket socket, String line, String headers) throws IOException {
        String request = line + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    }

    private static String head(Socket socket) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = socket.getInputStream().read();
            assertTrue(next >= 0, "closed after: " + head);
            head.append((char) next);
        }
        return head.toString().toLowerCase(Locale.ROOT);
    }

    /** Reads until the replica closes the connection. */
    private static String rest(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
