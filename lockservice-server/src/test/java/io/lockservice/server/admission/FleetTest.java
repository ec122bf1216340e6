package io.lockservice.server.admission;

import static io.lockservice.server.admission.PortClient.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import io.lockservice.process.Waiting;
import io.lockservice.server.admission.AllPortsTest.Port;
import io.lockservice.server.admission.PortClient.Outcome;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Many anonymous programs want large replies at once, from a replica with the smallest heap. None of them tries again. */
@Tag("slow")
@Timeout(600)
@ParameterizedClass
@ValueSource(ints = {2, 0})
final class FleetTest {
    private static final int FLEET = 3_000;
    private static final int CONFIG_BYTES = 100_000;
    private static final int INSTANCES = 500;
    private static final String SERVICE = "/ls/test/services/web";
    private static final String PATIENT = "Lockservice-Timeout-Ms: 60000";

    @SuppressWarnings("NullAway.Init")
    private static CellProcesses cell;

    private final Map<Socket, PortClient> clients = new LinkedHashMap<>();

    /** JUnit gives {@link #start} only the arguments that the class declares. */
    @Parameter
    int socketLoops;

    private interface Step {
        void by(PortClient client) throws IOException;
    }

    @BeforeParameterizedClassInvocation
    static void start(int socketLoops, @TempDir Path directory) throws Exception {
        cell = CellProcesses.single(
                Files.createDirectory(directory.resolve("loops-" + socketLoops)),
                "",
                "-Xmx256m",
                "-XX:MaxDirectMemorySize=96m",
                "-XX:+ExitOnOutOfMemoryError",
                "-Dio.lockservice.socketLoops=" + socketLoops);
        cell.awaitLeader(0);
        new ZooKeeperClient(socket(Port.ZOOKEEPER)).close();
        try (ApiClient.Plain author = new ApiClient.Plain(socket(Port.HTTP))) {
            done(author.write("/config", CONFIG_BYTES));
            for (int i = 0; i < INSTANCES; i++) {
                done(register(author, i, "first"));
            }
        }
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        cell.close();
    }

    @AfterEach
    void leave() throws Exception {
        for (Socket each : clients.keySet()) {
            each.close();
        }
        Waiting.await("all is given back")
                .ignoreExceptions()
                .until(() -> used(Limit.REPLY_BYTES) == 0 && used(Limit.CONNECTIONS) < 10);
        assertFalse(cell.log(1).contains("OutOf"), cell.log(1));
    }

    @ParameterizedTest
    @EnumSource
    void allReadersGetTheFile(Port port) throws Exception {
        together(port, port == Port.HTTP ? FLEET : FLEET / 10, each -> each.read("/config"));
    }

    @Test
    void allListersGetTheList() throws Exception {
        together(
                Port.HTTP,
                FLEET,
                each -> ((ApiClient) each).send("GET", "/v1/nodes" + SERVICE + "?children=true&limit=200", ""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/services/web?since=1",
                "/v1/discovery/prometheus",
                "/openapi.yaml",
                "/v1/events?since=1&waitMs=0&content=true&name=" + ROOT + "/config"
            })
    void otherLargeRepliesWaitToo(String target) throws Exception {
        together(Port.HTTP, FLEET / 10, each -> ((ApiClient) each).send("GET", target, ""));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void allTransactionsGetTheirResults(boolean writes) throws Exception {
        String write = writes ? ",{\"op\":\"write\",\"name\":\"/ls/test/small\",\"content\":\"\"}" : "";
        String body = "{\"then\":[{\"op\":\"read\",\"name\":\"" + ROOT + "/config\"}" + write + "]}";
        together(Port.HTTP, FLEET / 10, each -> ((ApiClient) each).send("POST", "/v1/txn", body));
    }

    @Test
    void allStreamsGetTheServiceAndItsChange() throws Exception {
        connect(Port.HTTP, FLEET / 10);
        for (PortClient each : clients.values()) {
            ((ApiClient.Plain) each).with("Accept: text/event-stream").send("GET", "/v1/services/web", "");
        }
        whenAnswered(each -> {
            done(each);
            assertTrue(((ApiClient.Plain) each).event().contains("first"));
        });
        try (ApiClient.Plain author = new ApiClient.Plain(socket(Port.HTTP))) {
            done(register(author, 0, "second"));
        }
        whenAnswered(each -> assertTrue(((ApiClient.Plain) each).event().contains("second")));
    }

    @ParameterizedTest
    @EnumSource
    void aReaderIsServedAmongClientsThatNeverRead(Port port) throws Exception {
        connect(port, 12);
        for (PortClient each : clients.values()) {
            each.readOften("/config", 60);
        }
        Waiting.until("the replies pile up", () -> used(Limit.REPLY_BYTES) > 10 * CONFIG_BYTES);
        try (ApiClient.Plain reader = patient(socket(Port.HTTP))) {
            for (int i = 0; i < 100; i++) {
                done(reader.read("/config"));
            }
        }
    }

    private void together(Port port, int count, Step ask) throws Exception {
        connect(port, count);
        for (PortClient each : clients.values()) {
            ask.by(each);
        }
        whenAnswered(FleetTest::done);
    }

    /** Takes the replies in the order in which they come, so that no client looks stalled. */
    private void whenAnswered(Step take) {
        Map<Socket, PortClient> open = new LinkedHashMap<>(clients);
        Waiting.until("all have their replies", () -> {
            for (var all = open.entrySet().iterator(); all.hasNext(); ) {
                var each = all.next();
                if (each.getKey().getInputStream().available() > 0) {
                    take.by(each.getValue());
                    all.remove();
                }
            }
            return open.isEmpty();
        });
    }

    private void connect(Port port, int count) throws IOException {
        while (clients.size() < count) {
            Socket socket = socket(port);
            PortClient client = switch (port) {
                case HTTP -> patient(socket);
                case CHANNEL -> new ApiClient.OnChannel(socket).with(PATIENT);
                case ZOOKEEPER -> new ZooKeeperClient(socket);
            };
            clients.put(socket, client);
            if (client instanceof ApiClient.Plain plain) {
                // Connections without a request have only one share, and little time.
                done(plain.send("GET", "/v1/whoami", ""));
            }
        }
    }

    private static ApiClient.Plain patient(Socket socket) throws IOException {
        ApiClient.Plain client = new ApiClient.Plain(socket);
        client.with(PATIENT);
        return client;
    }

    private static Socket socket(Port port) throws IOException {
        URI server = port == Port.ZOOKEEPER ? URI.create("//" + cell.zooKeeper(1)) : cell.uri(1, "");
        Socket socket = new Socket(server.getHost(), server.getPort());
        socket.setSoTimeout((int) Waiting.PATIENCE.toMillis());
        socket.setTcpNoDelay(true);
        return socket;
    }

    private static PortClient register(ApiClient author, int number, String tag) throws IOException {
        return author.send(
                "PUT",
                "/v1/files" + SERVICE + "/i" + number + "?parents=true",
                "{\"address\":\"10.0.0.1\",\"port\":80,\"tags\":[\"" + tag + "\"]}");
    }

    private static long used(Limit limit) throws IOException {
        try (ApiClient.Plain client = patient(socket(Port.HTTP))) {
            client.send("GET", "/v1/quotas?users=1", "").outcome();
            return new JsonObject(client.body())
                    .getJsonArray("quotas").stream()
                            .map(JsonObject.class::cast)
                            .filter(each -> each.getString("quota").equals(limit.key()))
                            .findFirst()
                            .orElseThrow()
                            .getLong("used");
        }
    }

    private static void done(PortClient asked) throws IOException {
        assertEquals(Outcome.DONE, asked.outcome());
    }
}
