package io.lockservice.client.cli.registry;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What counts as healthy for {@code lockctl register}. */
@Timeout(120)
@Tag("long")
class HealthProbeTest {
    private final ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());

    HealthProbeTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        server.close();
    }

    private Future<String> probe(String path, Map<String, String> headers, long timeoutMs) {
        HealthProbe probe = HealthProbe.of("http://127.0.0.1:" + server.getLocalPort() + path, headers, null);
        FutureTask<String> problem = new FutureTask<>(() -> probe.problem(timeoutMs));
        new Thread(problem).start();
        return problem;
    }

    private List<String> answer(String reply) throws IOException {
        try (Socket asked = server.accept()) {
            List<String> request = new BufferedReader(new InputStreamReader(asked.getInputStream(), US_ASCII))
                    .lines()
                    .takeWhile(line -> !line.isEmpty())
                    .toList();
            asked.getOutputStream().write(reply.replace("~", "\r\n").getBytes(US_ASCII));
            return request;
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            HTTP/1.0 200~~                                               | ''
            HTTP/1.1 299 Fine~Content-Length: 9~~                        | ''
            HTTP/1.1 301 Moved~Location: /~~                             | status 301, and a check follows no redirect
            HTTP/1.1 102 Wait~~HTTP/1.1 103 Hints~Link: a~~HTTP/1.1 204~~ | ''
            HTTP/1.1 100 Continue~~HTTP/1.1 503 No~~                     | status 503
            HTTP/1.1 103 Hints~~                                         | the connection was closed without a complete response
            SSH-2.0-secret~                                              | the response is not HTTP
            """)
    void onlyAFinalStatusFrom200To299Passes(String reply, String problem) throws Exception {
        Future<String> found = probe("/", Map.of(), 60_000);
        answer(reply);
        assertEquals(problem, found.get());
    }

    @Test
    void headersAreSentAndMayBeLongInTheReply() throws Exception {
        Future<String> found = probe("?ü#part", Map.of("host", "shop.example", "X-Key", "k"), 60_000);
        List<String> request = answer("HTTP/1.1 200 OK~Cookie: " + "a".repeat(100_000) + "~~");
        assertEquals("", found.get());
        assertEquals("GET /?%C3%BC HTTP/1.1", request.get(0));
        assertTrue(request.contains("X-Key: k"));
        assertEquals(
                List.of("Host: shop.example"),
                request.stream().filter(line -> line.matches("(?i)host.*")).toList());
    }

    @Test
    void theTimeoutEndsAReplyThatNeverStops() throws Exception {
        Future<String> found = probe("/", Map.of(), 2_000);
        try (Socket asked = server.accept()) {
            assertThrows(IOException.class, () -> {
                while (true) {
                    asked.getOutputStream().write("HTTP/1.1 102 Wait\r\n\r\n".getBytes(US_ASCII));
                }
            });
        }
        assertEquals("no response within 2000 ms", found.get());
    }
}
