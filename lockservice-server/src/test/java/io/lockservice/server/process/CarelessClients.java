package io.lockservice.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import io.lockservice.process.Waiting;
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
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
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

/** Clients that send valid requests without any care for the heap of a replica. */
final class CarelessClients {
    private static final int THREADS = 16;
    private static final int FULL = 507;
    private static final String TOP = "/ls/test/top";
    private static final String LONG_DIRECTORY = TOP + ("/" + "d".repeat(240)).repeat(3);
    private static final String READ = "{\"op\":\"read\",\"name\":\"" + TOP + "/large\"}";

    private static final String READS = "{\"then\":[" + joined(4, n -> READ);
    private static final String READING = READS + "]}";
    private static final String WRITING =
            READS + ",{\"op\":\"write\",\"name\":\"" + TOP + "/small\",\"content\":\"\"}]}";
    private static final String METADATA = "{\"leaseMs\":3600000,\"metadata\":{"
            + joined(32, n -> "\"k" + n + "\":\"" + "\u0416".repeat(256) + "\"") + "}}";
    private static final String LARGE = "/v1/nodes" + TOP + "/large?content=true";

    /** In JSON, each of these bytes takes six. */
    private static final String ZEROS = "\0".repeat(250_000);

    private final CellProcesses cell;
    private final int replica;
    private final ThreadLocal<RetryingClient> clients;
    private final Queue<WebSocket> channels = new ConcurrentLinkedQueue<>();

    /** Clients that ask {@code replica} first. */
    CarelessClients(CellProcesses cell, int replica) {
        this.cell = cell;
        this.replica = replica;
        this.clients = ThreadLocal.withInitial(() -> new RetryingClient(cell, replica, () -> {}).patient());
    }

    /** The events of these writes would take 89 MB, more than the whole state may. */
    void longNames() throws Exception {
        ask("PUT", "/v1/nodes" + LONG_DIRECTORY, null, "{\"parents\":true}");
        String body = writes(LONG_DIRECTORY + "/" + "f".repeat(240));
        // One after the other: on a busy machine, many at once would time out and be repeated.
        for (int n = 0; n < 700; n++) {
            // The outcomes end with their session.
            String session = open("{\"leaseMs\":3600000}");
            assertEquals(200, ask("POST", "/v1/txn", session, body).status());
            ask("DELETE", "/v1/sessions/" + session, null, "");
        }
        recover();
    }

    void metadata() throws Exception {
        Queue<String> sessions = new ConcurrentLinkedQueue<>();
        assertTrue(untilFull(20_000, n -> {
            Answer answer = ask("POST", "/v1/sessions", null, METADATA);
            if (answer.status() != FULL) {
                sessions.add(answer.json().get("session").asText());
            }
            return answer;
        }));
        withoutReading(replica, 100, request("GET /v1/sessions", ""));
        close(List.copyOf(sessions));
        recover();
    }

    /** Two million events would wait for sessions that never acknowledge. */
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
        untilFull(16, n -> ask("POST", "/v1/txn", null, writes(TOP + "/f" + n + "-")));
        recover();
        close(List.copyOf(sessions));
    }

    void transactions() throws Exception {
        ask("PUT", "/v1/files" + TOP + "/large?parents=true", null, ZEROS);
        assertEquals(
                413,
                ask("POST", "/v1/txn", null, "{\"then\":[" + joined(128, n -> READ) + "]}")
                        .status());
        assertFalse(untilFull(16, n -> askForLargeReply(null, READING)));
        String session = open("{\"leaseMs\":3600000}");
        assertTrue(untilFull(400, n -> askForLargeReply(session, WRITING)));
        close(List.of(session));
        recover();
    }

    /**
     * Sends a transaction beside those of the other threads, but repeats it in turn. The replica has room for only one of these replies,
     * and the others wait. On a busy machine, a thread that retries among 15 others can time out again and again.
     */
    private Answer askForLargeReply(@Nullable String session, String transaction) throws Exception {
        byte[] body = transaction.getBytes(StandardCharsets.UTF_8);
        String key = UUID.randomUUID().toString();
        Answer first = clients.get().tryOnce("POST", "/v1/txn", session, body, key);
        if (first != null) {
            return first;
        }
        synchronized (this) {
            return clients.get().ask("POST", "/v1/txn", session, body, key);
        }
    }

    /** Each instance has 250 KB in the state, and several megabytes as parsed JSON. */
    void services() throws Exception {
        String instance = "{\"address\":\"10.0.0.1\",\"port\":1,\"tags\":[" + joined(60_000, n -> "\"t\"") + "]}";
        assertTrue(untilFull(
                1_200, n -> ask("PUT", "/v1/files/ls/test/services/web/i" + n + "?parents=true", null, instance)));
        assertEquals(200, ask("GET", "/v1/services/web", null, "").status());
        assertEquals(
                204,
                ask("DELETE", "/v1/nodes/ls/test/services?recursive=true", null, "")
                        .status());
        recover();
    }

    /** Fills the state with sessions and files. */
    void fill() throws Exception {
        ask("PUT", "/v1/files" + TOP + "/large?parents=true", null, ZEROS);
        assertFalse(untilFull(100, n -> ask("POST", "/v1/sessions", null, METADATA)));
        replaceFiles();
    }

    /** Leaves the state full of files that no replica had before. */
    void replaceFiles() throws Exception {
        ask("DELETE", "/v1/nodes" + TOP + "/files?recursive=true", null, "");
        awaitRoom();
        assertTrue(untilFull(2_000, this::writeFile));
    }

    private Answer writeFile(int number) throws Exception {
        return ask("PUT", "/v1/files" + TOP + "/files/f" + number + "?parents=true", null, ZEROS);
    }

    /** After {@link #fill}: all kinds of clients go to each of {@code replicas} at the same time. The state stays full. */
    void allAtOnce(int... replicas) throws Exception {
        Queue<Socket> unfinished = new ConcurrentLinkedQueue<>();
        List<Callable<Void>> all = new ArrayList<>();
        all.add(() -> {
            replaceFiles();
            return null;
        });
        String get = "GET " + LARGE + " HTTP/1.1\r\n";
        String put = request("PUT /v1/files" + TOP + "/large", ZEROS);
        String events = request("GET /v1/events" + TOP + "?recursive=true&since=0", "")
                .replace("Host:", "Accept: text/event-stream\r\nHost:");
        for (int id : replicas) {
            all.addAll(List.of(
                    () -> send(id, 300, get + "a:b\r\n".repeat(3_000), unfinished),
                    () -> send(id, 100, get + "Long: " + "x".repeat(16_000), unfinished),
                    () -> send(id, 100, get + "Host: local", unfinished),
                    () -> send(id, 6, put.substring(0, put.length() - 1), unfinished),
                    () -> withoutReading(id, 40, put),
                    () -> withoutReading(id, 20, request("GET " + LARGE, "").repeat(500)),
                    () -> withoutReading(id, 40, request("GET /v1/sessions", "")),
                    () -> withoutReading(id, 40, request("POST /v1/txn", READING)),
                    () -> withoutReading(id, 40, request("POST /v1/txn", WRITING)),
                    () -> withoutReading(id, 100, events),
                    () -> withoutCredit(id)));
        }
        try {
            together(all);
        } finally {
            channels.forEach(WebSocket::abort);
            for (Socket socket : unfinished) {
                socket.close();
            }
        }
    }

    /** Opens channels that never give credit for their replies. */
    private Void withoutCredit(int id) {
        URI uri = URI.create(cell.uri(id, "/v1/channel").toString().replace("http:", "ws:"));
        HttpClient http = HttpClient.newHttpClient();
        for (int i = 0; i < 50; i++) {
            try {
                WebSocket channel = http.newWebSocketBuilder()
                        .subprotocols("lockservice.v1")
                        .buildAsync(uri, new WebSocket.Listener() {})
                        .join();
                channels.add(channel);
                for (int n = 1; n <= 3; n++) {
                    channel.sendText("{\"id\":" + n + ",\"method\":\"GET\",\"path\":\"" + LARGE + "\"}", true)
                            .join();
                }
            } catch (CompletionException refused) {
                // The other clients may have taken all connections.
            }
        }
        return null;
    }

    /** Deletes the files, and waits until the cell accepts a large one again. */
    void recover() throws Exception {
        int deleted =
                ask("DELETE", "/v1/nodes" + TOP + "?recursive=true", null, "").status();
        assertTrue(deleted == 204 || deleted == 404, "status " + deleted);
        awaitRoom();
    }

    private void awaitRoom() throws Exception {
        Waiting.until(
                "the cell has room",
                () -> ask("PUT", "/v1/files/ls/test/probe", null, ZEROS).status() != FULL);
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
        together(Collections.nCopies(THREADS, worker));
        return isFull.get();
    }

    private static void together(List<Callable<Void>> all) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(all.size());
        try {
            for (Future<Void> each : threads.invokeAll(all)) {
                each.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** Sends {@code requests} on each of many connections, and reads only the first byte of the replies. */
    private Void withoutReading(int id, int connections, String requests) throws IOException {
        List<Socket> sockets = new ArrayList<>();
        try {
            send(id, connections, requests, sockets);
            for (Socket socket : sockets) {
                awaitReplyOrEnd(socket);
            }
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        return null;
    }

    /** Sends {@code text} on each of many new connections, and adds them to {@code open}. */
    private Void send(int id, int connections, String text, Collection<Socket> open) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i < connections; i++) {
            Socket socket = new Socket();
            open.add(socket);
            socket.setReceiveBufferSize(4_096);
            socket.setSoTimeout((int) CellProcesses.WITHIN.toMillis());
            socket.connect(new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), cell.uri(id, "/").getPort()));
            try {
                socket.getOutputStream().write(bytes);
            } catch (SocketException cutOff) {
                // The replica may close a connection for which it has no room.
            }
        }
        return null;
    }

    private static void awaitReplyOrEnd(Socket socket) throws IOException {
        try {
            var _ = socket.getInputStream().read();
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
