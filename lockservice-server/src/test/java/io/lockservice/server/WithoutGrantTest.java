package io.lockservice.server;

import static io.lockservice.server.TokenCalls.OPERATOR;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.local.LocalCell;
import io.lockservice.process.Waiting;
import io.lockservice.server.description.Description;
import io.lockservice.server.description.Operation;
import io.lockservice.server.zookeeper.wire.OpCode;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A principal without a grant learns no name or content, and changes nothing but its own sessions. Everything that it cannot guess has
 * "hidden" in its name or content. What it can guess is called "real", and must look like "fake", which does not exist.
 */
@Tag("long")
final class WithoutGrantTest {
    private static final String STRANGER = "stranger";
    private static final String OWNER = "hidden-app";
    private static final int TIMEOUT_MS = 30_000;

    private static LocalCell cell;
    private static TokenCalls calls;
    private static String[] ownersSession;
    private static String handle;
    private static String sequencer;
    private static String before;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        LocalCell.writeTokens(directory, OPERATOR, OWNER, STRANGER);
        String settings = TokenCalls.TOKENS + "zookeeper: {plainPrincipal: stranger}\n";
        cell = new LocalCell(directory, "test", 3, settings, "dns", "zookeeper").started();
        calls = new TokenCalls(cell);
        // The first ZooKeeper client makes the cell create the reserved znodes.
        askZooKeeper(OpCode.PING, Buffer.buffer());
        calls.must(OPERATOR, "PUT", "/v1/files/ls/local/acl/hidden-team?parents=true", OWNER);
        calls.must(OPERATOR, "PUT", "/v1/files/ls/local/acl/real", OWNER);
        String acls = "{\"read\":\"hidden-team\",\"write\":\"hidden-team\",\"change\":\"hidden-team\"}";
        for (String rule : List.of("real", "services/real", "services/hidden-*")) {
            calls.must(OPERATOR, "PUT", "/v1/acl-rules/ls/local/" + rule, acls);
        }
        calls.must(OWNER, "PUT", "/v1/history-rules/ls/local/real", "{\"versions\":5}");
        for (String file :
                List.of("real/file", "real/hidden", "hidden-file", "zookeeper/real", "zookeeper/real-hidden")) {
            calls.must(OPERATOR, "PUT", "/v1/files/ls/local/" + file, "hidden content");
        }
        ownersSession = calls.session(OWNER, "{\"leaseMs\":600000,\"client\":\"hidden-client\"}");
        calls.must(OWNER, "PUT", "/v1/locks/ls/local/real/hidden-lock", "", ownersSession);
        sequencer = new JsonObject(calls.must(OWNER, "PUT", "/v1/locks/ls/local/real/lock", "", ownersSession))
                .getString("sequencer");
        handle = new JsonObject(
                        calls.must(OWNER, "POST", "/v1/handles", "{\"name\":\"/ls/local/real/file\"}", ownersSession))
                .getString("handle");
        String instance =
                "{\"address\":\"hidden.example\",\"port\":1,\"tags\":[\"hidden\"],\"metadata\":{\"k\":\"hidden\"}}";
        for (String service : List.of("real", "hidden-service")) {
            calls.must(OWNER, "PUT", "/v1/services/" + service + "/1", instance, ownersSession);
        }
        calls.must(OPERATOR, "PUT", "/v1/services/hidden/1", instance, calls.session(OPERATOR));
        before = contents();
    }

    @AfterAll
    static void stop() {
        cell.close();
    }

    @AfterEach
    void nothingHasChanged() {
        assertEquals(before, contents());
    }

    private static String contents() {
        JsonObject acls = new JsonObject(calls.must(OPERATOR, "GET", "/v1/acl-check", ""));
        JsonObject session = new JsonObject(calls.must(OPERATOR, "GET", "/v1/sessions/" + ownersSession[1], ""));
        return List.of(
                        new JsonObject(calls.must(
                                        OPERATOR, "GET", "/v1/nodes/ls/local?descendants=true&content=true", ""))
                                .getJsonArray("descendants")
                                .encode(),
                        calls.must(OPERATOR, "GET", "/v1/history-rules", ""),
                        acls.getJsonArray("rules"),
                        acls.getJsonArray("nodes"),
                        session.getJsonArray("locks").size(),
                        session.getJsonArray("handles"))
                .toString();
    }

    @Test
    void overHttp() throws IOException {
        String[] session = calls.session(STRANGER);
        Set<Operation> unlisted = new HashSet<>(Description.SERVED.operations());
        List<String> wrong = new ArrayList<>();
        for (String line : requests()) {
            String[] columns = line.split(" \\| ", 3);
            String[] request = columns[1].split(" ", 2);
            String body = columns.length > 2 ? columns[2] : "";
            Description.SERVED.find(request[0], filled(request[1], "real")).ifPresent(unlisted::remove);
            String real = answer(request[0], request[1], body, "real", session);
            boolean isNamed = line.contains("$NAME") || line.contains("$FORGED");
            boolean isStatic =
                    request[1].equals("/openapi.yaml") || request[1].equals("/") || request[1].startsWith("/console/");
            if (!real.startsWith(columns[0])
                    || (!isStatic && real.contains("hidden"))
                    || (!isStatic && !isNamed && real.contains("real"))
                    || (isNamed
                            && !real.replace("real", "fake")
                                    .equals(answer(request[0], request[1], body, "fake", session)))) {
                wrong.add(line + " gets " + real);
            }
        }
        assertEquals(List.of(), wrong);
        assertEquals(Set.of(), unlisted, "add these routes to without-grant.txt");
    }

    private static List<String> requests() throws IOException {
        try (InputStream in = Objects.requireNonNull(WithoutGrantTest.class.getResourceAsStream("without-grant.txt"))) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList();
        }
    }

    private static String filled(String text, String name) {
        // The holder's sequencer proves its hold to anybody. A stranger can only guess one.
        String forged = sequencer.replace("real", name).replaceAll("[0-9]+", "1");
        return text.replace("$NAME", name)
                .replace("$FORGED", forged)
                .replace("$SESSION", ownersSession[1])
                .replace("$HANDLE", handle);
    }

    private static String answer(String method, String path, String body, String name, String[] session) {
        String[] headers = path.contains("$HANDLE") ? new String[0] : session;
        if (path.endsWith("/1/leader")) {
            // Not even a valid sequencer replaces the permission to write the service.
            headers = new String[] {"Lockservice-Sequencer", sequencer};
        }
        HttpResponse<String> response =
                Waiting.result(calls.begin(STRANGER, method, filled(path, name), filled(body, name), headers));
        return response.statusCode() + " " + response.body();
    }

    @Test
    void overDns() throws IOException {
        for (int type = 0; type <= 257; type++) {
            for (String pattern : List.of("%s.service", "1.%s.service", "_%s._tcp.service", "%s")) {
                String fakeBefore = askDns(pattern.formatted("fake") + ".test.ls", type);
                String real = askDns(pattern.formatted("real") + ".test.ls", type);
                assertFalse(real.contains("hidden"), real);
                // The serial number is the revision, which changes when the session of another test expires.
                if (!fakeBefore.equals(real.replace("real", "fake"))) {
                    assertEquals(askDns(pattern.formatted("fake") + ".test.ls", type), real.replace("real", "fake"));
                }
            }
            for (String zone : List.of("service.test.ls", "test.ls", "ls")) {
                String response = askDns(zone, type);
                assertFalse(response.contains("hidden") || response.contains("real"), response);
            }
        }
    }

    /** Shows that {@link #overDns} asks for the right names. */
    @Test
    void dnsServesAServiceOnceItIsPublished() throws IOException {
        int text = 16;
        calls.must(OPERATOR, "PUT", "/v1/files/ls/local/acl/hidden-team", OWNER + "\neverybody");
        try {
            calls.must(STRANGER, "GET", "/v1/services/real", "");
            assertTrue(askDns("real.service.test.ls", text).contains("k=hidden"));
        } finally {
            calls.must(OPERATOR, "PUT", "/v1/files/ls/local/acl/hidden-team", OWNER);
            calls.must(OPERATOR, "GET", "/v1/services/real", "");
            before = contents();
        }
    }

    private static String askDns(String name, int type) throws IOException {
        Buffer query =
                Buffer.buffer().appendInt(0x0001_0000).appendInt(0x0001_0000).appendInt(0);
        for (String label : name.split("\\.", -1)) {
            query.appendByte((byte) label.length()).appendString(label);
        }
        query.appendByte((byte) 0).appendUnsignedShort(type).appendUnsignedShort(1);
        try (Socket socket = connect(cell.replica(calls.asked).dnsPort())) {
            socket.getOutputStream()
                    .write(Buffer.buffer()
                            .appendUnsignedShort(query.length())
                            .appendBuffer(query)
                            .getBytes());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            return new String(in.readNBytes(in.readUnsignedShort()), ISO_8859_1);
        }
    }

    @Test
    void overZooKeeper() throws IOException, IllegalAccessException {
        for (Field constant : OpCode.class.getFields()) {
            int op = constant.getInt(null);
            if (op == OpCode.ERROR) {
                continue;
            }
            String real = askZooKeeper(op, zooKeeperRequest(op, "/real"));
            assertNotEquals("", real, constant::getName);
            assertFalse(real.contains("hidden"), real);
            assertEquals(
                    askZooKeeper(op, zooKeeperRequest(op, "/fake")), real.replace("real", "fake"), constant::getName);
            String root = askZooKeeper(op, zooKeeperRequest(op, "/"));
            assertFalse(root.contains("hidden") || root.contains("real"), root);
        }
    }

    private static Buffer zooKeeperRequest(int op, String path) {
        Buffer name = text(path);
        Buffer acl = Buffer.buffer()
                .appendInt(1)
                .appendInt(31)
                .appendBuffer(text("world"))
                .appendBuffer(text("anyone"));
        Buffer create = name.copy().appendBuffer(text("changed")).appendBuffer(acl);
        Buffer watched = Buffer.buffer().appendInt(1).appendBuffer(name);
        Buffer watches = Buffer.buffer()
                .appendLong(0)
                .appendBuffer(watched)
                .appendBuffer(watched)
                .appendBuffer(watched);
        return switch (op) {
            case OpCode.CREATE, OpCode.CREATE_2 -> create.appendInt(0);
            case OpCode.CREATE_CONTAINER -> create.appendInt(4);
            case OpCode.CREATE_TTL -> create.appendInt(5).appendLong(1_000);
            case OpCode.DELETE, OpCode.CHECK -> name.appendInt(-1);
            case OpCode.EXISTS, OpCode.GET_DATA, OpCode.GET_CHILDREN, OpCode.GET_CHILDREN_2 ->
                name.appendByte((byte) 1);
            case OpCode.SET_DATA -> name.appendBuffer(text("changed")).appendInt(-1);
            case OpCode.SET_ACL -> name.appendBuffer(acl).appendInt(-1);
            case OpCode.GET_ACL, OpCode.SYNC, OpCode.GET_EPHEMERALS, OpCode.GET_ALL_CHILDREN_NUMBER -> name;
            case OpCode.CHECK_WATCHES, OpCode.REMOVE_WATCHES, OpCode.ADD_WATCH -> name.appendInt(1);
            case OpCode.MULTI -> multi(OpCode.CHECK, path);
            case OpCode.MULTI_READ -> multi(OpCode.GET_DATA, path);
            case OpCode.SET_WATCHES -> watches;
            case OpCode.SET_WATCHES_2 -> watches.appendBuffer(watched).appendBuffer(watched);
            case OpCode.RECONFIG ->
                Buffer.buffer().appendInt(-1).appendInt(-1).appendInt(-1).appendLong(-1);
            case OpCode.AUTH ->
                Buffer.buffer().appendInt(0).appendBuffer(text("digest")).appendBuffer(text("a:b"));
            case OpCode.SASL -> text("");
            case OpCode.PING, OpCode.WHO_AM_I, OpCode.CLOSE -> Buffer.buffer();
            default -> throw new AssertionError("add a request for the operation " + op);
        };
    }

    private static Buffer multi(int op, String path) {
        Buffer part = Buffer.buffer().appendInt(op).appendByte((byte) 0).appendInt(-1);
        return part.appendBuffer(zooKeeperRequest(op, path))
                .appendInt(-1)
                .appendByte((byte) 1)
                .appendInt(-1);
    }

    private static Buffer text(String value) {
        return Buffer.buffer().appendInt(value.length()).appendString(value);
    }

    /** Makes one request in a new session. Returns the notifications and the reply, without their zxids. */
    private static String askZooKeeper(int op, Buffer body) throws IOException {
        int notification = -1;
        int xid = op == OpCode.PING ? -2 : op == OpCode.AUTH ? -4 : 1;
        try (Socket socket = connect(cell.replica(calls.asked).zooKeeperPort())) {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            Buffer hello = Buffer.buffer()
                    .appendInt(0)
                    .appendLong(0)
                    .appendInt(TIMEOUT_MS)
                    .appendLong(0);
            send(socket, hello.appendInt(16).appendBytes(new byte[16]));
            in.skipNBytes(in.readInt());
            send(socket, Buffer.buffer().appendInt(xid).appendInt(op).appendBuffer(body));
            StringBuilder said = new StringBuilder();
            Buffer frame;
            do {
                frame = Buffer.buffer(in.readNBytes(in.readInt()));
                said.append(frame.slice(12, frame.length()).toString(ISO_8859_1));
            } while (frame.getInt(0) == notification);
            return said.toString();
        }
    }

    private static void send(Socket socket, Buffer frame) throws IOException {
        socket.getOutputStream()
                .write(Buffer.buffer()
                        .appendInt(frame.length())
                        .appendBuffer(frame)
                        .getBytes());
    }

    private static Socket connect(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MS);
        return socket;
    }
}
