package io.lockservice.client.languages;

import static io.lockservice.process.Waiting.result;
import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import io.lockservice.process.Programs;
import io.lockservice.process.RunningProgram;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@code curl} of docs/using/http-locks.md#wait-for-minutes through the printed nginx. Only its address differs. */
@Tag("programs")
class PrintedLongWaitTest {
    private static final String LOCK = "/v1/locks/ls/local/app/deploy";
    private static final String HANGS_UP = "curl: (28)";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Path directory;
    private final CellProcesses cell;
    private final PrintedProxy.Running nginx;

    PrintedLongWaitTest(@TempDir Path directory) throws Exception {
        Programs.require("curl", "curl");
        Programs.require("nginx", "nginx-light");
        this.directory = directory;
        cell = new CellProcesses(directory);
        cell.configure("http: {allowedHosts: [cell]}");
        try {
            cell.startAll();
            cell.awaitAllReady();
            nginx = PrintedProxy.NGINX.start(cell, directory);
        } catch (Exception | AssertionError failed) {
            cell.killAll();
            throw failed;
        }
    }

    @AfterEach
    void stop() {
        nginx.close();
        cell.close();
    }

    @Test
    void itKeepsItsPlaceForLongerThanARequestWaitsAndThroughAFailover() throws Exception {
        String holder = session();
        send("PUT", LOCK, holder, "{}");
        try (RunningProgram curl = printedCurl()) {
            String first = until("curl waits", () -> sessions("waiters"), all -> !all.isEmpty())
                    .get(0);
            // This session never leaves the queue, so it is ahead as soon as curl loses its place.
            String later = session();
            send("PUT", LOCK, later, "{\"waitMs\":1,\"keepPlace\":true}");

            curl.awaitLine(HANGS_UP);
            int leader = cell.awaitLeader(0);
            cell.kill(leader);
            cell.awaitLeader(leader);
            curl.fromNow().awaitLine(HANGS_UP);
            assertEquals(List.of(first, later), sessions("waiters"));

            send("DELETE", LOCK, holder, "");
            JsonObject grant = new JsonObject(curl.awaitLine("{").text());
            assertEquals(0, curl.exitStatus());
            assertEquals(first, grant.getString("session"));
            assertEquals(List.of(first), sessions("holders"));
            assertEquals(List.of(later), sessions("waiters"));
        }
    }

    @Test
    void itFailsIfTheReplyIsOnlyAPlaceInTheQueue() throws Exception {
        send("PUT", LOCK, session(), "{}");
        // With this header of Envoy, the cell ends the wait before curl hangs up.
        Files.writeString(directory.resolve(".curlrc"), "header = \"X-Envoy-Expected-Rq-Timeout-Ms: 300\"\n");
        try (RunningProgram curl = printedCurl()) {
            assertNotEquals(0, result(curl.process().onExit()).exitValue());
            curl.awaitEndOfOutput();
            assertFalse(String.join("", curl.rest()).contains("{"), "nothing looks like a grant");
        }
    }

    private RunningProgram printedCurl() throws IOException {
        String page = "using/http-locks.md";
        String json = PrintedBlocks.with("JSON=", page).lines().findFirst().orElseThrow();
        String curl = PrintedBlocks.replaced(PrintedBlocks.with("--retry ", page), "localhost:7301", nginx.url());
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", json + "\n" + curl).redirectErrorStream(true);
        shell.environment().put("CURL_HOME", directory.toString());
        shell.environment().put("no_proxy", "*");
        return new RunningProgram(shell);
    }

    private String session() throws IOException, InterruptedException {
        return send("POST", "/v1/sessions", "", "{\"leaseMs\":600000}").getString("session");
    }

    private List<String> sessions(String role) throws IOException, InterruptedException {
        JsonArray all = send("GET", LOCK, "", "").getJsonArray(role);
        return IntStream.range(0, all.size())
                .mapToObj(i -> all.getJsonObject(i).getString("session"))
                .toList();
    }

    private JsonObject send(String method, String path, String session, String body)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(nginx.url() + path))
                .header("Lockservice-Timeout-Ms", "45000")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (!session.isEmpty()) {
            request.header("Lockservice-Session", session);
        }
        HttpResponse<String> reply = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertTrue(reply.statusCode() < 300, reply.body());
        return new JsonObject(reply.body());
    }
}
