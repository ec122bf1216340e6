package io.lockservice.client.cli;

import static io.lockservice.process.Waiting.result;
import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.lockservice.api.StaticToken;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Session;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.internal.MachineName;
import io.lockservice.client.lock.DistributedLock;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.testkit.LockServiceTest;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@LockServiceTest
class CellCommandsTest extends CommandTest {
    @Test
    void theStatusShowsTheNewLeaderAfterAMove() {
        JsonNode before = run("status", "--json").done().json();
        int leader = before.path("leader").asInt();
        int next = leader % 3 + 1;
        assertEquals(
                "replica " + next + " is the leader\n",
                run("transfer", Integer.toString(next)).done().out());
        String status = run("status").done().out();
        assertTrue(status.contains("leader    replica " + next + "\n"), status);
        until(
                "the followers have caught up",
                () -> run("status").done().out(),
                out -> out.contains("may fail  1 more\n"));
        int another = run("--json", "transfer").done().json().path("leader").asInt();
        assertTrue(another != next && another > 0);
        run("transfer", "9").failed(1, "not-found");
        assertTrue(run("status", "--stale", "--json")
                        .done()
                        .json()
                        .path("replicas")
                        .size()
                == 3);
    }

    @Test
    void theStatusWarnsOfACheckThatCannotRun() {
        String withoutItsHeaders = """
                {"address":"127.0.0.1","port":1,"check":{"http":"/","intervalMs":500,"headerNames":["A"]}}""";
        Ran.of(cell.urls(), withoutItsHeaders, "put", "--parents", "/ls/local/services/unchecked/a")
                .done();
        until(
                "the status warns",
                () -> run("status").done().out(),
                out -> out.contains("checks    no replica can check 1 instance,"));
        run("rm", "-r", "/ls/local/services/unchecked").done();
    }

    @Test
    void aTokenIsPrintedOnceAndItsHashGoesIntoAFile() throws Exception {
        Path file = Files.writeString(directory.resolve("tokens.txt"), "# tokens");
        String token =
                run("token", "alice", "--add-to", file.toString()).done().out().strip();
        assertTrue(token.matches("[A-Za-z0-9_-]{32}"), token);
        assertEquals("# tokens\n" + StaticToken.of("alice", token).line() + "\n", Files.readString(file));
        Ran printed = run("token", "bob");
        assertTrue(
                printed.err()
                        .endsWith(": "
                                + StaticToken.of("bob", printed.out().strip()).line() + "\n"),
                printed.toString());
        run("token", "anonymous").failed(2, "has a special meaning");
    }

    @Test
    void everybodyIsAnOperatorOfAnOpenCell() {
        assertEquals("anonymous, operator\n", run("whoami").done().out());
        assertEquals("none", run("whoami", "--json").done().json().path("proof").asText());
    }

    @Test
    @LockServiceTest
    void replicasAreAddedAndRemoved() {
        assertEquals(
                3,
                run("members", "list", "--json").done().json().path("replicas").size());
        // Nothing listens on these ports. That does not matter, because the cell waits for a new replica.
        oneChangeAtATime("members", "add", "4", "--host", "127.0.0.1", "--bus", "1", "--http", "2");
        run("members", "add", "4", "--host", "127.0.0.1", "--bus", "1", "--http", "3")
                .failed(1, "replica-exists");
        JsonNode added =
                run("members", "list", "--json").done().json().path("replicas").path(3);
        assertEquals(
                "4 learner 2",
                added.path("id").asText() + " " + added.path("role").asText() + " "
                        + added.path("http").asText());
        assertTrue(run("members", "list").done().out().contains("4   learner "));
        oneChangeAtATime("members", "remove", "4");
        // A client that got no answer repeats the request, which then changes nothing.
        run("members", "remove", "4").done();
        run("members", "remove", "9").failed(1, "not-found");
    }

    /** A new leader, for example after another test, first completes what its predecessor has started. */
    private void oneChangeAtATime(String... arguments) {
        until("the last change is over", () -> run(arguments), ran -> !ran.err().contains("change-in-progress"))
                .done();
    }

    @Test
    void aFailedBackupKeepsTheOldFile() throws Exception {
        run("put", "/ls/local/x").done();
        Path file = Files.writeString(directory.resolve("cell.checkpoint"), "an older one");
        long bytes = run("backup", "--json", file.toString())
                .done()
                .json()
                .path("bytes")
                .asLong();
        assertEquals(Files.size(file), bytes);
        assertTrue(bytes > 10_000);
        Path link = Files.createSymbolicLink(directory.resolve("latest"), file);
        Files.writeString(file, "an older one");
        run("backup", "--quiet", link.toString()).done();
        assertTrue(Files.isSymbolicLink(link), "what it leads to is replaced");
        assertTrue(Files.size(file) > 10_000);
        run("backup", directory.resolve("none/x").toString()).failed(1, "cannot write the backup to");
        assertFalse(Files.exists(directory.resolve("none")));
    }

    @Test
    void aTransferNamesTheReplicaThatHasTakenOverInstead() throws Exception {
        HttpServer replica = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        replica.createContext("/", exchange -> {
            try (exchange) {
                boolean isMove = exchange.getRequestMethod().equals("POST");
                byte[] body = ("{\"leader\":" + (isMove ? 1 : 2) + "}").getBytes(StandardCharsets.UTF_8);
                exchange.getResponseHeaders().set("Lockservice-Replica", "1");
                exchange.getResponseHeaders().set("Content-Type", "application/json");
                exchange.sendResponseHeaders(isMove ? 202 : 200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
        replica.start();
        String url = "http://127.0.0.1:" + replica.getAddress().getPort();
        try {
            run("--timeout", "5", "--cell", url, "transfer", "3")
                    .failed(1, "replica 2 has taken over instead of replica 3");
        } finally {
            replica.stop(0);
        }
    }

    /** For example a proxy that returns a login page or a maintenance notice. */
    @Test
    void aWebPageIsNotKeptAsABackup() throws Exception {
        Path file = Files.writeString(directory.resolve("cell.checkpoint"), "an older one");
        HttpServer site = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        site.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("<html>Back soon</html>".getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        site.start();
        String url = "http://127.0.0.1:" + site.getAddress().getPort();
        try {
            for (String command : List.of("backup " + file, "watch /ls/local", "status", "resolve web")) {
                String[] arguments = ("--timeout 1 --cell " + url + " " + command).split(" ", -1);
                run(arguments).failed(3, "no replica of the cell responds");
            }
        } finally {
            site.stop(0);
        }
        assertEquals("an older one", Files.readString(file));
    }

    /** Such as a proxy that speaks HTTP/1.0 and has lost the replica in the middle of its answer. */
    @Test
    void anIncompleteDownloadIsNotKeptAsABackup() throws Exception {
        Path file = Files.writeString(directory.resolve("cell.checkpoint"), "an older one");
        Vertx vertx = Vertx.vertx();
        try {
            NetServer proxy = result(vertx.createNetServer()
                    .connectHandler(connection -> connection.handler(
                            request -> connection.end(Buffer.buffer("HTTP/1.0 200 OK\r\nLockservice-Replica: 1\r\n"
                                    + "Content-Type: application/octet-stream\r\n\r\nhalf"))))
                    .listen(0, "127.0.0.1"));
            run("--timeout", "1", "--cell", "http://127.0.0.1:" + proxy.actualPort(), "backup", file.toString())
                    .failedAfterWaiting(3, "truncates their bodies");
        } finally {
            result(vertx.close());
        }
        assertEquals("an older one", Files.readString(file));
    }

    @Test
    void locksAndSessionsAreListedAndReleasedByForce() {
        try (LockServiceClient client = LockServiceClient.connect(cell.urls())) {
            Session session = result(client.openSession(SessionOptions.named("nightly")));
            HeldLock lock = result(DistributedLock.of(session)
                    .acquireAsync("/ls/local/job", LockOptions.exclusive().withNote("on host a")));
            String locks = run("locks").done().out();
            assertTrue(locks.contains("/ls/test/job  exclusive  " + lock.token()), locks);
            assertTrue(locks.contains("nightly  on host a"), locks);
            assertTrue(run("sessions").done().out().contains(session.id() + "  12 s"));
            assertTrue(run("sessions", session.id()).done().out().contains(lock.sequencer()));
            run("sessions", "s0").failed(1, "session-expired");
            run("lock", "/ls/local/job", "--wait", "0", "--", "true").failed(1, "held by nightly (on host a) for");
            run("lock", "/ls/local/job", "--wait", "0.1", "--", "true")
                    .failedAfterWaiting(1, "the lock is held by nightly");
            run("release", "--force", "--reason", "ü".repeat(257), "/ls/local/job")
                    .failed(2, "header Lockservice-Reason has at most 256");
            String released = run("release", "--force", "--reason", "hängt", "/ls/local/job")
                    .done()
                    .out();
            assertEquals(
                    "released; it was held by nightly with token " + lock.token() + " at " + MachineName.get()
                            + " (127.0.0.1)\n",
                    released);
            assertFalse(result(lock.check()));
            run("lock", "/ls/local/job", "--wait", "0", "--", "true").done();
            assertEquals(0, run("locks", "--json").done().json().path("locks").size());
            run("release", "--force", "/ls/local/job").failed(1, "no-such-node");
        }
    }

    @Test
    void aMeasurementLeavesNothingBehind() {
        Ran ran = run("bench", "--clients", "2", "--seconds", "1", "--warm", "0", "--json")
                .done();
        List<JsonNode> results = ran.json().findValues("operations");
        assertEquals(3, results.size());
        results.forEach(operations -> assertTrue(operations.asInt() > 0, ran::toString));
        assertEquals("", run("ls").done().out());
        Ran table = run("bench", "--workload", "READ", "--clients", "1", "--seconds", "0.1", "--warm", "0");
        assertTrue(table.out().startsWith("WORKLOAD  CLIENTS  PER SECOND"), table::toString);
    }
}
