package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.StaticToken;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.networks.Networks;
import io.lockservice.server.tls.TestAuthority;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cell checks real servers on loopback. */
final class HealthChecksTest {
    private static final String NO_NETWORK = "no running replica has the address in checks.allowedNetworks";

    private final RegistryCell cell;
    private final Backend web = new Backend("secret", "127.0.0.1");

    HealthChecksTest(@TempDir Path directory) throws IOException {
        cell = new RegistryCell(directory);
    }

    @AfterEach
    void stop() {
        cell.close();
        web.close();
    }

    private long revision() {
        return cell.get("/v1/services/web").getLong("revision");
    }

    private void awaitChecks(int count) {
        int wanted = web.checks.get() + count;
        LocalReplicas.await(count + " checks", () -> web.checks.get() >= wanted);
    }

    @Test
    void anInstanceFollowsItsCheckAndOnlyChangesAreWritten() throws Exception {
        cell.started();
        assertEquals(
                "not checked yet",
                new JsonObject(cell.must("PUT", "/v1/services/web/a", web.registration())).getString("reason"));
        cell.await("web", "a up");
        cell.must("PUT", "/v1/services/web/a", web.registration().replace("public", "other"));
        assertEquals(List.of("a up"), cell.instances("web"), "the same check keeps its result");
        long before = revision();
        awaitChecks(2);
        assertEquals(before, revision());

        web.health = 302;
        cell.await("web", "a down the check got HTTP 302");
        assertEquals(0, web.requests.get(), "a redirect is not followed");
        web.health = 200;
        cell.await("web", "a up");

        web.close();
        cell.must("PUT", "/v1/services/web/a", web.registration("\"tcp\":true,\"removeAfterMs\":1000"));
        cell.await("web");
        LocalReplicas.await(
                "the result is deleted",
                () -> cell.send("GET", "/v1/files/ls/local/services/web/.check:a", "")
                                .statusCode()
                        == 404);
    }

    @Test
    void aReasonNeverQuotesTheReply() throws Exception {
        cell.started();
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                ServerSocket other = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Void> talking =
                    CompletableFuture.runAsync(() -> greet(other), task -> new Thread(task).start());
            String http = "\"http\":\"/\",\"port\":";
            cell.must("PUT", "/v1/services/web/other", web.registration(http + other.getLocalPort()));
            cell.must(
                    "PUT",
                    "/v1/services/web/silent",
                    web.registration(http + silent.getLocalPort() + ",\"timeoutMs\":300"));
            cell.must(
                    "PUT", "/v1/services/web/tcp", web.registration("\"tcp\":true,\"port\":" + silent.getLocalPort()));
            cell.must(
                    "PUT",
                    "/v1/services/web/tls",
                    web.registration("\"https\":\"/\",\"port\":" + other.getLocalPort()));
            cell.await(
                    "web",
                    "other down the connection of the check failed, or the reply was not HTTP",
                    "silent down the check got no reply within 300 ms",
                    "tcp up",
                    "tls down the TLS handshake of the check failed");
            assertTrue(!talking.isDone());
        }
    }

    private static void greet(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                socket.getOutputStream().write("220 secret greeting\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                socket.getInputStream().readAllBytes();
            } catch (IOException gone) {
                // The check has hung up, or the test is over.
            }
        }
    }

    @Test
    void checksStayInTheAllowedNetworks() throws Exception {
        cell.replicas.configure("checks: {allowedNetworks: [127.0.0.2]}\n");
        cell.started();
        assertTrue(cell.send("PUT", "/v1/services/web/a", web.registration())
                .body()
                .contains("checks.allowedNetworks"));
        cell.must("PUT", "/v1/files/ls/local/services/web/file?parents=true", web.registration());
        cell.must("PUT", "/v1/services/web/name", web.registration().replace("127.0.0.1", "localhost"));
        cell.await("web", "file down not checked yet", "name down the address is not in checks.allowedNetworks");
        LocalReplicas.await(
                "the check is skipped", () -> NO_NETWORK.equals(verdict("file").getString("skipped")));
        assertEquals(0, web.checks.get());
    }

    @Test
    void anInstanceIsCheckedOverTlsAndByItsHostName(@TempDir Path directory) throws Exception {
        cell.started();
        CellConfig.Tls files =
                new TestAuthority("private").replicas(directory, true, 1).of(1);
        Vertx vertx = Vertx.vertx();
        try {
            PemKeyCertOptions keys = new PemKeyCertOptions()
                    .setKeyPath(files.key().toString())
                    .setCertPath(files.certificate().toString());
            int port = vertx.createHttpServer(
                            new HttpServerOptions().setSsl(true).setKeyCertOptions(keys))
                    .requestHandler(request -> request.response()
                            .setStatusCode(request.authority().host().equals("localhost") ? 204 : 421)
                            .end())
                    .listen(0, "127.0.0.1")
                    .await()
                    .actualPort();
            String byAddress = web.registration("\"https\":\"/\",\"port\":" + port);
            cell.must("PUT", "/v1/services/web/address", byAddress);
            cell.must("PUT", "/v1/services/web/name", byAddress.replace("127.0.0.1", "localhost"));
            cell.await("web", "address down the check got HTTP 421", "name up");
        } finally {
            vertx.close().await();
        }
    }

    @Test
    void checksAreOffByDefault() throws Exception {
        cell.replicas.configure("");
        cell.started();
        assertTrue(cell.send("PUT", "/v1/services/web/a", web.registration())
                .body()
                .contains("this cell checks nothing"));
    }

    @Test
    void neitherANewLeaderNorOneThatCannotReachAnInstanceChangesItsStatus() throws Exception {
        cell.started();
        cell.must("PUT", "/v1/services/web/a", web.registration());
        cell.await("web", "a up");
        String result = "/v1/nodes/ls/local/services/web/.check:a";
        JsonObject before = cell.get(result);
        cell.leadWith(Networks.of(List.of("127.0.0.2")));
        awaitChecks(8);
        assertEquals(before, cell.get(result));

        web.health = 500;
        cell.await("web", "a down the check got HTTP 500");
    }

    @Test
    void whileNoReplicaMayCheckTheStatusStaysAndTheCellSaysSo() throws Exception {
        cell.started();
        cell.must("PUT", "/v1/services/web/a", web.registration());
        cell.await("web", "a up");
        String since = verdict("a").getString("since");
        cell.replicas.stop(1, 2, 3);
        cell.replicas.configure("");
        web.health = 500;
        cell.started();
        LocalReplicas.await("the check is skipped", () -> verdict("a").getString("skipped") != null);
        assertEquals(JsonObject.of("status", "up", "reason", "", "since", since, "skipped", NO_NETWORK), verdict("a"));
        assertTrue(cell.must("GET", "/metrics", "")
                .lines()
                .anyMatch(line -> line.matches("lockservice_checks_skipped_instances\\S+ 1.0")));

        int follower = cell.leader() % 3 + 1;
        cell.replicas.stop(follower);
        cell.replicas.configure(RegistryCell.CHECKS);
        cell.replicas.start(follower);
        cell.await("web", "a down the check got HTTP 500");
        assertEquals(0, cell.get("/v1/cell").getInteger("uncheckedInstances"));
        since = verdict("a").getString("since");
        web.health = Backend.HANGS_UP;
        cell.await("web", "a down the connection of the check failed, or the reply was not HTTP");
        assertEquals(since, verdict("a").getString("since"));
    }

    @Test
    void headersGoWithTheCheckThatSendsThem() throws Exception {
        cell.started();
        String withHeaders = web.registration("\"http\":\"/health\",\"headers\":{\"X-Token\":\"t\"}");
        String mark = "/v1/nodes/ls/local/services/web/.headers:a";
        cell.must("PUT", "/v1/services/web/a", withHeaders);
        cell.await("web", "a up");
        cell.must("DELETE", mark, "");
        LocalReplicas.await("the check is skipped", () -> verdict("a").getString("skipped") != null);

        cell.must("PUT", "/v1/services/web/a", withHeaders);
        cell.must("PUT", "/v1/services/web/a", web.registration());
        LocalReplicas.await(
                "unused headers are deleted", () -> cell.send("GET", mark, "").statusCode() == 404);
        cell.must("PUT", "/v1/services/web/a", withHeaders);
        cell.must("DELETE", "/v1/services/web/a", "");
        LocalReplicas.await(
                "no mark is left",
                () -> cell.send("DELETE", "/v1/nodes/ls/local/services/web", "").statusCode() == 204);
    }

    @Test
    void aChangedCheckDoesNotWaitForTheFormerInterval() throws Exception {
        cell.started();
        String often = web.registration("\"http\":\"/health\",\"headers\":{\"X-Token\":\"wrong\"}");
        String rarely = often.replace("\"intervalMs\":500", "\"intervalMs\":600000");
        web.health = 401;
        cell.must("PUT", "/v1/services/web/a", rarely);
        cell.await("web", "a down the check got HTTP 401");
        web.health = 200;
        cell.must("PUT", "/v1/services/web/a", rarely.replace("wrong", "right"));
        cell.await("web", "a up");
        cell.must("PUT", "/v1/services/web/a", often.replace("wrong", "right"));
        awaitChecks(2);
    }

    @Test
    void aCheckThatChangesDuringAnAttemptIsRepeatedAtOnce() throws Exception {
        cell.started();
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout(30_000);
            String rarely = web.registration(
                            "\"http\":\"/\",\"headers\":{\"X-Token\":\"wrong\"},\"port\":" + server.getLocalPort())
                    .replace("\"intervalMs\":500", "\"intervalMs\":600000");
            cell.must("PUT", "/v1/services/web/a", rarely);
            for (String status : List.of("401", "200")) {
                try (Socket socket = server.accept()) {
                    cell.must("PUT", "/v1/services/web/a", rarely.replace("wrong", "right"));
                    socket.getOutputStream()
                            .write(("HTTP/1.1 " + status + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
                    socket.getInputStream().readAllBytes();
                }
            }
            cell.await("web", "a up");
        }
    }

    @Test
    void theQuotasNameThePrincipalThatHasTheConnections(@TempDir Path directory) throws Exception {
        Path tokens = Files.writeString(
                directory.resolve("tokens.txt"),
                StaticToken.of("ann", "a").line() + "\n"
                        + StaticToken.of("ada", "o").line() + "\n");
        cell.replicas.configure(
                RegistryCell.CHECKS + "security: {tokens: '" + tokens + "', operators: [ada], mode: open}\n");
        cell.started();
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String registration = web.registration("\"http\":\"/\",\"port\":" + silent.getLocalPort());
            cell.must("PUT", "/v1/services/web/a", registration, "Authorization", "Bearer a");
            cell.asked = cell.leader();
            JsonArray users = JsonArray.of(JsonObject.of("kind", "principal", "name", "ann", "used", 1));
            LocalReplicas.await(
                    "ann has a connection",
                    () -> new JsonObject(cell.must("GET", "/v1/quotas", "", "Authorization", "Bearer o"))
                            .getJsonArray("quotas").stream()
                                    .map(JsonObject.class::cast)
                                    .anyMatch(each -> each.getString("quota").equals("checkConnections")
                                            && each.getJsonArray("users").equals(users)));
        }
    }

    private JsonObject verdict(String id) {
        return cell.get("/v1/services/web/" + id)
                .getJsonObject("instance")
                .getJsonObject("verdicts")
                .getJsonObject("check");
    }
}
