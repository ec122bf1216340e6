package io.lockservice.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.server.process.RetryingClient.Answer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Clients that send valid requests without any care for the heap of a replica. Each method leaves the cell as empty as it was. */
final class CarelessClients {
    private static final int THREADS = 16;
    private static final int FULL = 507;
    private static final String TOP = "/ls/test/top";
    private static final String LONG_DIRECTORY = TOP + ("/" + "d".repeat(240)).repeat(3);
    private static final String READ = "{\"op\":\"read\",\"name\":\"" + TOP + "/large\"}";

    /** In JSON, each of these bytes takes six. */
    private static final String ZEROS = "\0".repeat(250_000);

    private final CellProcesses cell;
    private final int replica;
    private final ThreadLocal<RetryingClient> clients;

    /** Clients that ask {@code replica} first. */
    CarelessClients(CellProcesses cell, int replica) {
        this.cell = cell;
        this.replica = replica;
        this.clients = ThreadLocal.withInitial(() -> new RetryingClient(cell, replica, () -> {}));
    }

    void largeFiles() throws Exception {
        assertTrue(untilFull(1_000, n -> ask("PUT", "/v1/files" + TOP + "/f" + n + "?parents=true", null, ZEROS)));
        recover();
    }

    /** The events of these writes would take 38 MB, more than the whole state may. */
    void longNames() throws Exception {
        ask("PUT", "/v1/nodes" + LONG_DIRECTORY, null, "{\"parents\":true}");
        String body = writes(LONG_DIRECTORY + "/" + "f".repeat(240));
        // One after the other: on a busy machine, many at once would time out and be repeated.
        for (int n = 0; n < 300; n++) {
            // The outcomes end with their session.
            String session = open("{\"leaseMs\":3600000}");
            assertEquals(200, ask("POST", "/v1/txn", session, body).status());
            ask("DELETE", "/v1/sessions/" + session, null, "");
        }
        recover();
    }

    void metadata() throws Exception {
        String body = "{\"leaseMs\":3600000,\"metadata\":{"
                + joined(32, n -> "\"k" + n + "\":\"" + "\u0416".repeat(256) + "\"") + "}}";
        Queue<String> sessions = new ConcurrentLinkedQueue<>();
        assertTrue(untilFull(5_000, n -> {
            Answer answer = ask("POST", "/v1/sessions", null, body);
            if (answer.status() != FULL) {
                sessions.add(answer.json().get("session").asText());
            }
            return answer;
        }));
        withoutReading(100, request("GET /v1/sessions", ""));
        close(List.copyOf(sessions));
        recover();
    }

    /** A million events would wait for sessions that never acknowledge. */
    void deafWatchers() throws Exception {
        ask("PUT", "/v1/nodes" + TOP, null, "{\"parents\":true}");
        Queue<String> sessions = new ConcurrentLinkedQueue<>();
        untilFull(1_000, n -> {
            String session = open("{\"leaseMs\":3600000}");
            sessions.add(session);
            return ask(
                    "POST",
                    "/v1/handles",
                    session,
                    "{\"name\":\"" + TOP + "\",\"modes\":[\"read\"],\"events\":[\"node-deleted\"]}");
        });
        untilFull(8, n -> ask("POST", "/v1/txn", null, writes(TOP + "/f" + n + "-")));
        recover();
        close(List.copyOf(sessions));
    }

    void transactions() throws Exception {
        ask("PUT", "/v1/files" + TOP + "/large?parents=true", null, ZEROS);
        assertEquals(
                413,
                ask("POST", "/v1/txn", null, "{\"then\":[" + joined(128, n -> READ) + "]}")
                        .status());
        String reads = "{\"then\":[" + joined(4, n -> READ);
        assertFalse(untilFull(16, n -> ask("POST", "/v1/txn", null, reads + "]}")));
        String writing = reads + ",{\"op\":\"write\",\"name\":\"" + TOP + "/small\",\"content\":\"\"}]}";
        String session = open("{\"leaseMs\":3600000}");
        assertTrue(untilFull(200, n -> ask("POST", "/v1/txn", session, writing)));
        close(List.of(session));
        withoutReading(40, request("POST /v1/txn", reads + "]}"));
        withoutReading(40, request("POST /v1/txn", writing));
        recover();
    }

    /** Each instance has 250 KB in the state, and several megabytes as parsed JSON. */
    void services() throws Exception {
        String instance = "{\"address\":\"10.0.0.1\",\"port\":1,\"tags\":[" + joined(60_000, n -> "\"t\"") + "]}";
        assertTrue(untilFull(
                100, n -> ask("PUT", "/v1/files/ls/test/services/web/i" + n + "?parents=true", null, instance)));
        assertEquals(200, ask("GET", "/v1/services/web", null, "").status());
        assertEquals(
                204,
                ask("DELETE", "/v1/nodes/ls/test/services?recursive=true", null, "")
                        .status());
        recover();
    }

    void slowReaders() throws Exception {
        ask("PUT", "/v1/files" + TOP + "/large?parents=true", null, ZEROS);
        String path = "/v1/nodes" + TOP + "/large?content=true";
        withoutReading(20, request("GET " + path, "").repeat(8));
        withoutReading(
                200,
                request("GET /v1/events" + TOP + "?recursive=true&since=0", "")
                        .replace("Host:", "Accept: text/event-stream\r\nHost:"));
        List<WebSocket> channels = new ArrayList<>();
        HttpClient http = HttpClient.newHttpClient();
        try {
            for (int i = 0; i < 50; i++) {
                // This client never gives credit for its replies.
                WebSocket channel = http.newWebSocketBuilder()
                        .subprotocols("lockservice.v1")
                        .buildAsync(
                                URI.create("ws"
                                        + cell.uri(replica, "/v1/channel")
                                                .toString()
                                                .substring("http".length())),
                                new WebSocket.Listener() {})
                        .join();
                channels.add(channel);
                for (int id = 1; id <= 3; id++) {
                    channel.sendText("{\"id\":" + id + ",\"method\":\"GET\",\"path\":\"" + path + "\"}", true)
                            .join();
                }
            }
            recover();
        } finally {
            channels.forEach(WebSocket::abort);
        }
    }

    /** Deletes the files, and waits until the cell accepts a large one again. */
    private void recover() throws Exception {
        int deleted =
                ask("DELETE", "/v1/nodes" + TOP + "?recursive=true", null, "").status();
        assertTrue(deleted == 204 || deleted == 404, "status " + deleted);
        long endNanos = System.nanoTime() + CellProcesses.WITHIN.toNanos();
        while (ask("PUT", "/v1/files/ls/test/probe", null, ZEROS).status() == FULL) {
            assertTrue(System.nanoTime() - endNanos < 0, "the cell stays full");
        }
    }

    private interface Step {
        Answer run(int number) throws Exception;
    }

    /** Runs up to {@code most} steps in several threads. Returns whether the cell was full before. */
    private static boolean untilFull(int most, Step step) throws Exception {
        AtomicInteger next = new AtomicInteger();
        AtomicBoolean isFull = new AtomicBoolean();
        Callable<Void> worker = () -> {
            for (int n = next.getAndIncrement(); n < most && !isFull.get(); n = next.getAndIncrement()) {
                Answer answer = step.run(n);
                if (answer.status() == FULL) {
                    isFull.set(true);
                } else {
                    assertTrue(answer.status() < 300, answer::text);
                }
            }
            return null;
        };
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            for (Future<Void> each : threads.invokeAll(Collections.nCopies(THREADS, worker))) {
                each.get();
            }
        } finally {
            threads.shutdownNow();
        }
        return isFull.get();
    }

    /** Sends {@code requests} on each of many connections, and reads only the first byte of the replies. */
    private void withoutReading(int connections, String requests) throws IOException {
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < connections; i++) {
                Socket socket = new Socket();
                sockets.add(socket);
                socket.setReceiveBufferSize(4_096);
                socket.setSoTimeout((int) CellProcesses.WITHIN.toMillis());
                socket.connect(new InetSocketAddress(
                        InetAddress.getLoopbackAddress(), cell.uri(replica, "/").getPort()));
            }
            for (Socket socket : sockets) {
                socket.getOutputStream().write(requests.getBytes(StandardCharsets.UTF_8));
            }
            for (Socket socket : sockets) {
                awaitReplyOrEnd(socket);
            }
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private static void awaitReplyOrEnd(Socket socket) throws IOException {
        try {
            int unused = socket.getInputStream().read();
        } catch (SocketException cutOff) {
            // The replica may close the connection of a client that does not read.
        }
    }

    private static String request(String line, String body) {
        return line + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private static String writes(String prefix) {
        return "{\"then\":[" + joined(128, n -> "{\"op\":\"write\",\"name\":\"" + prefix + n + "\",\"content\":\"\"}")
                + "]}";
    }

    private static String joined(int count, IntFunction<String> part) {
        return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(","));
    }

    private String open(String body) throws Exception {
        return ask("POST", "/v1/sessions", null, body).json().path("session").asText();
    }

    private void close(List<String> sessions) throws Exception {
        assertFalse(untilFull(sessions.size(), n -> ask("DELETE", "/v1/sessions/" + sessions.get(n), null, "")));
    }

    private Answer ask(String method, String path, @Nullable String session, String body) throws Exception {
        return clients.get().ask(method, path, session, body.getBytes(StandardCharsets.UTF_8));
    }
}
