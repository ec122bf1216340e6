package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.command.CommandCodec;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.cell.state.Elapsed;
import io.lockservice.local.LocalCell;
import io.lockservice.server.admission.Caller;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.fuzz.Fuzz;
import io.lockservice.server.http.request.Headers;
import io.lockservice.server.http.request.Target;
import io.lockservice.server.http.transport.OwnConnection;
import io.lockservice.server.http.transport.RequestTransport;
import io.lockservice.wire.Feature;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Almost valid methods, paths, queries, headers and bodies, without a socket. Each reply is one that the documentation
 * names, and two replicas that apply the accepted commands have the same state.
 */
class RequestsFuzzTest {
    private static final int INPUTS = 3_000;
    private static final int SOCKET_INPUTS = 250;
    private static final int COMPARED_SLOTS = 100;
    private static final String LONG_LEASE = "{\"leaseMs\":600000}";
    private static final String PATIENT = "Lockservice-Timeout-Ms: 30000";
    private static final String SESSION = "Lockservice-Session: s1\n";

    /** Each is a method and a target, then headers, then an empty line and the body. */
    private static final List<String> REQUESTS = List.of(
            "POST /v1/sessions\nContent-Type: application/json\n\n"
                    + "{\"client\":\"me\",\"leaseMs\":60000,\"metadata\":{\"host\":\"a\",\"pid\":\"7\"}}",
            "GET /v1/sessions?limit=10\n\n",
            "GET /v1/sessions/s1\n\n",
            "POST /v1/sessions/s1/keepalive\n\n{\"waitMs\":0,\"ack\":3}",
            "DELETE /v1/sessions/s1?afterMs=5000\n\n",
            "PUT /v1/locks/ls/local/a/b\n" + SESSION
                    + "Idempotency-Key: k1\nLockservice-Actor: t1\n\n{\"mode\":\"shared\",\"waitMs\":\"20000\",\"keepPlace\":true,"
                    + "\"create\":\"permanent\",\"note\":\"why\",\"lockDelayMs\":5.0e2}",
            "GET /v1/locks/ls/paris/held?consistency=stale&maxStaleMs=1000\n\n",
            "GET /v1/locks?prefix=/ls/local&limit=1000\n\n",
            "DELETE /v1/locks/ls/local/held\n" + SESSION + "\n",
            "DELETE /v1/locks/ls/local/held?force=true\n\n",
            "POST /v1/sequencers/check\n\n{\"sequencer\":\"x-2-1-1:/ls/paris/held\"}",
            "PUT /v1/files/ls/local/d/new%20file?parents=true&ephemeral=true\n" + SESSION
                    + "Lockservice-Sequencer: x-2-1-1:/ls/paris/held\nLockservice-Timeout-Ms: 5000\n\nhello",
            "PUT /v1/files/ls/local/f%C3%A9\nIf-None-Match: *\n\n",
            "GET /v1/files/ls/local/f\nIf-None-Match: \"3-1\"\nAccept: text/plain;q=0.5, */*\n\n",
            "PUT /v1/files/ls/local/f\nIf-Match: *\nContent-Type: text/plain\n\nnew",
            "PUT /v1/nodes/ls/local/dir\n\n{\"ephemeral\":false,\"parents\":true}",
            "GET /v1/nodes/ls/local?children=true&limit=5\n\n",
            "GET /v1/nodes/ls/local/f?content=true\nAccept: application/json\n\n",
            "DELETE /v1/nodes/ls/local/f?recursive=true\n\n",
            "PUT /v1/acls/ls/local/f\n\n{\"write\":\"admins\",\"aclGeneration\":null}",
            "GET /v1/acls/ls/local/f\n\n",
            "PUT /v1/files/ls/local/acl/admins?parents=true\n\nalice\nbob # a comment\n*\n",
            "POST /v1/handles\n" + SESSION
                    + "\n{\"name\":\"/ls/local/f\",\"modes\":[\"read\",\"write\"],\"events\":[\"content-changed\"],"
                    + "\"create\":{\"kind\":\"file\",\"ephemeral\":true,\"contentBase64\":\"aGVsbG8=\"},\"lockDelayMs\":1}",
            "POST /v1/txn\n" + SESSION
                    + "\n{\"guards\":[{\"name\":\"/ls/local/f\",\"exists\":true},{\"session\":\"s1\"},{\"epoch\":1},"
                    + "{\"sequencer\":\"x-2-1-1:/ls/paris/held\"}],\"then\":[{\"op\":\"write\",\"name\":\"/ls/local/f\","
                    + "\"content\":\"x\"},{\"op\":\"acquire\",\"name\":\"/ls/local/l\"}],\"else\":[{\"op\":\"read\","
                    + "\"name\":\"/ls/local/f\"}]}",
            "GET /v1/events?name=/ls/local&recursive=true&since=0&waitMs=0\nAccept: application/json\n\n",
            "GET /v1/files/ls/local/f?time=2030-01-02T05:04:05.678%2B02:00\n\n",
            "GET /v1/history/ls/local?limit=5&after=OS4x&deleted=false\n\n",
            "DELETE /v1/history/ls/local/f\n\n",
            "PUT /v1/history-rules/ls/local/f\n\n{\"versions\":3,\"keepMs\":60000}",
            "POST /v1/rollback/ls/local/f\nIdempotency-Key: k2\n\n"
                    + "{\"time\":\"2030-01-02T03:04:05Z\",\"unchangedSince\":3,\"inParts\":true,\"after\":\"My41\"}",
            "GET /v1/cell\n\n",
            "GET /health/live\n\n",
            "GET /problems/lock-held\n\n");

    /** What waits, what holds for one state only, and what would make later requests fail. */
    private static final List<String> NOT_FOR_CELLS = List.of("waitMs", "x-2-1-1", "/v1/acls", "DELETE ");

    private final Cell cell = new Cell();

    @Test
    void requests() throws Exception {
        Vertx vertx = Vertx.vertx(new VertxOptions().setBlockedThreadCheckInterval(TimeUnit.DAYS.toMillis(1)));
        try (HttpApiFixture server = new HttpApiFixture()) {
            server.replica.answer(cell::reply);
            Promise<Void> done = Promise.promise();
            vertx.getOrCreateContext().runOnContext(here -> {
                try {
                    Fuzz.run(INPUTS, bytes(REQUESTS), Refused.class, input -> {
                        server.replica.forget();
                        answer(server, input);
                    });
                    done.complete();
                } catch (Throwable failed) {
                    done.fail(failed);
                }
            });
            done.future().toCompletionStage().toCompletableFuture().get();
        } finally {
            vertx.close();
        }
    }

    /** Over sockets, and to replicas that compare their states with each other. */
    @Test
    @Tag("slow")
    void requestsToACell(@TempDir Path data) throws Exception {
        try (LocalCell cell =
                new LocalCell(data, HttpApiFixture.CELL, 3, "digest: {everySlots: " + COMPARED_SLOTS + "}").started()) {
            List<Integer> ports = cell.config().replicas().stream()
                    .map(CellConfig.Member::http)
                    .toList();
            byte[] open = Wire.request("POST", "/v1/sessions", LONG_LEASE.getBytes(StandardCharsets.UTF_8), PATIENT);
            String session = send(ports.get(0), open).json().getString("session");
            send(ports.get(0), Wire.request("PUT", "/v1/files/ls/local/f", new byte[] {'a'}));
            String as = "Lockservice-Session: " + session;
            send(ports.get(0), Wire.request("PUT", "/v1/locks/ls/local/held", new byte[0], as));
            List<String> requests = REQUESTS.stream()
                    .filter(text -> NOT_FOR_CELLS.stream().noneMatch(text::contains))
                    .map(text -> text.replace("s1", session))
                    .toList();
            Iterator<Integer> next =
                    Stream.generate(() -> ports).flatMap(List::stream).iterator();
            Fuzz.run(SOCKET_INPUTS, bytes(requests), Refused.class, input -> {
                Received request = new Received(input, null);
                Wire.Response response = send(next.next(), request.asHttp());
                request.reply(response.status(), new RequestTransport.Body("", response.body()));
                request.check();
            });
            for (int slot = 0; slot < 2 * COMPARED_SLOTS; slot++) {
                send(next.next(), Wire.request("PUT", "/v1/files/ls/local/last", new byte[slot % 2]));
            }
            assertNull(cell.stopped().getNow(null));
        }
    }

    private static Wire.Response send(int port, byte[] request) throws IOException {
        try (Wire wire = new Wire(port)) {
            return wire.send(request).read();
        }
    }

    private static List<byte[]> bytes(List<String> texts) {
        return texts.stream().map(text -> text.getBytes(StandardCharsets.UTF_8)).toList();
    }

    private void answer(HttpApiFixture server, byte[] input) throws Refused {
        cell.begin();
        Received request = new Received(input, server.everybody());
        server.api().answer(request);
        request.leave();
        cell.compare();
        request.check();
    }

    /** The reply is a problem, or the input is no HTTP. */
    private static final class Refused extends Exception {
        private static final long serialVersionUID = 1;

        Refused(String reply) {
            super(reply);
        }
    }

    /** A request as the HTTP codec hands it over. */
    private static final class Received implements RequestTransport {
        private static final Set<String> DOCUMENTED =
                Set.of("no-leader", "overloaded", "too-stale", "storage-full", "not-ready");

        /** Null if the request goes over a socket. */
        private final @Nullable Caller caller;

        private final HttpMethod method;
        private final String target;
        private final MultiMap headers = MultiMap.caseInsensitiveMultiMap();
        private final byte[] body;
        private int status;
        private String reply = "";
        private @Nullable Runnable gone;

        Received(byte[] input, @Nullable Caller caller) throws Refused {
            this.caller = caller;
            String text = new String(input, StandardCharsets.ISO_8859_1);
            int end = text.indexOf("\n\n");
            String[] head = (end < 0 ? text : text.substring(0, end)).split("\n", -1);
            int space = head[0].indexOf(' ');
            target = head[0].substring(space + 1);
            if (space < 1 || !target.chars().allMatch(c -> c > ' ' && c <= '~') || target.isEmpty()) {
                throw new Refused("no HTTP");
            }
            try {
                method = HttpMethod.valueOf(head[0].substring(0, space));
                for (int i = 1; i < head.length; i++) {
                    int colon = head[i].indexOf(':');
                    headers.add(
                            head[i].substring(0, Math.max(0, colon)),
                            head[i].substring(colon + 1).strip());
                }
            } catch (IllegalArgumentException noHttp) {
                throw new Refused("no HTTP");
            }
            body = end < 0 ? new byte[0] : text.substring(end + 2).getBytes(StandardCharsets.ISO_8859_1);
        }

        byte[] asHttp() {
            String[] lines = headers.entries().stream()
                    .map(header -> header.getKey() + ": " + header.getValue())
                    .toArray(String[]::new);
            return Wire.request(method.name(), target, body, lines);
        }

        void leave() {
            if (gone != null) {
                gone.run();
            }
        }

        void check() throws Refused {
            for (String inner : List.of("io.lockservice", "java.", "Exception", "\tat ")) {
                assertFalse(
                        reply.contains(inner) && !target.contains(inner),
                        () -> "the reply has " + inner + ": " + reply);
            }
            if (status >= 500) {
                assertTrue(DOCUMENTED.stream().anyMatch(reply::contains), () -> status + " " + reply);
            }
            if (status >= 400) {
                assertTrue(method.equals(HttpMethod.HEAD) || reply.contains("/problems/"), () -> status + " " + reply);
                throw new Refused(status + " " + reply);
            }
        }

        @Override
        public void state(long revision, long epoch, int replica) {}

        @Override
        public Caller caller() {
            return Objects.requireNonNull(caller);
        }

        @Override
        public HttpMethod method() {
            return method;
        }

        @Override
        public Target target() {
            return Target.parse(target);
        }

        @Override
        public Headers headers() {
            return Headers.of(headers);
        }

        @Override
        public long bodyBytes() {
            return body.length;
        }

        @Override
        public void readBody(int limitBytes, Consumer<byte[]> whole, Consumer<Problem> refused) {
            if (body.length > limitBytes) {
                refused.accept(RequestTransport.tooLarge(limitBytes));
            } else {
                whole.accept(body);
            }
        }

        @Override
        public void discardBody() {}

        @Override
        public void header(CharSequence name, String value) {
            reply += name + ": " + value + "\n";
        }

        @Override
        public void reply(int code, @Nullable Body with) {
            assertEquals(0, status, "one reply");
            status = code;
            reply += with == null ? "" : with.bytes().toString(StandardCharsets.UTF_8);
        }

        @Override
        public boolean isOver() {
            return status > 0;
        }

        @Override
        public void whenGone(Runnable then) {
            gone = then;
        }

        @Override
        public @Nullable OwnConnection own() {
            return null;
        }
    }

    /** Two replicas: one applies the commands, the other one what it reads from the log. The same for each input. */
    private static final class Cell {
        private static final Reply.CellState SEEN =
                new Reply.CellState(List.of(), Reply.CellState.UNKNOWN_TOLERANCE, 3, 4, 5);

        private StateMachine one = new StateMachine(HttpApiFixture.CELL, 1_000);
        private StateMachine two = one;
        private long calls;

        void begin() {
            one = new StateMachine(HttpApiFixture.CELL, 1_000);
            two = new StateMachine(HttpApiFixture.CELL, 1_000);
            calls = 0;
            apply(new Command.StartEpoch(1, 5));
            apply(new Command.SetTime(1_000));
            Name held = Name.root(HttpApiFixture.CELL).child("held");
            write(ClientCall.of(new Request.OpenSession("s1", "one", 5_000, Map.of(), false)));
            write(new ClientCall(
                    new Request.Acquire(held, LockMode.EXCLUSIVE, 0, false, LockCreation.PERMANENT, ""),
                    ClientCall.ANONYMOUS,
                    "s1",
                    null,
                    null));
            write(ClientCall.of(new Request.WriteFile(
                    Name.root(HttpApiFixture.CELL).child("f"),
                    new Content(new byte[] {'a'}),
                    Condition.NONE,
                    false,
                    false)));
        }

        void compare() {
            assertEquals(one.digest(), two.digest());
            assertEquals(one.digest(), one.recomputedDigest());
        }

        private @Nullable Reply apply(Command command) {
            byte[] logged = CommandCodec.encode(command);
            @Nullable Reply reply = one.apply(command).reply();
            assertEquals(reply, two.apply(CommandCodec.decode(logged)).reply());
            return reply;
        }

        private @Nullable Reply write(ClientCall call) {
            calls++;
            return apply(new Command.Client(
                    Feature.ACTORS.rules(), one.epoch(), new RequestId(1, 1, calls, calls - 1), call));
        }

        private Reply reply(ClientCall call) {
            Request request = call.request();
            @Nullable Reply reply = null;
            if (request instanceof Request.Write) {
                reply = write(call);
            } else if (request instanceof Request.Cached cached) {
                reply = new Reply.Cached(one.query(cached.read(), call.session(), Elapsed.UNKNOWN), true);
            } else if (request instanceof Request.GetCell) {
                reply = SEEN;
            } else if (request instanceof Request.Read) {
                reply = one.query(call, Elapsed.UNKNOWN);
            } else if (request instanceof Request.KeepAlive alive) {
                reply = new Reply.KeptAlive(5_000, 5_000, one.sessionEvents(alive.session(), alive.ack(), 100));
            }
            boolean waits =
                    reply instanceof Reply.Queued && request instanceof Request.Acquire lock && !lock.keepPlace();
            return reply == null || waits ? new Reply.Failed(new Problem(ProblemCode.NO_LEADER, "a test")) : reply;
        }
    }
}
