package io.lockservice.server.contract;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Waiting;
import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One principal gets only a part of what all need, and the cell shows who has how much. */
@ContractTest.OwnCell
class SharesContractTest extends ContractTest {
    private static final int CONNECTIONS = 45;

    private static final int REQUESTS = 100;

    @BeforeAll
    static void startOwnCell(@TempDir Path data) throws Exception {
        Settings settings = Settings.DEFAULT
                .with(Setting.HTTP_MAX_CONNECTIONS, CONNECTIONS)
                .with(Setting.QUOTAS_PRINCIPAL_REQUESTS, REQUESTS);
        startWith(data, settings, "operator", "a", "shown", "leaker", "hasty", "wordy", "sloppy");
    }

    private static String by(String principal) {
        return "Authorization: Bearer token-of-" + principal;
    }

    private static Answer ask(String principal, String method, String target, String body, String... headers) {
        List<String> all = new ArrayList<>(List.of(headers));
        all.add(by(principal));
        return Waiting.result(
                calls.begin(1, method, target, body.getBytes(StandardCharsets.UTF_8), all.toArray(String[]::new)));
    }

    private static List<String> users(Answer report, String quota) {
        return report.json().getJsonArray("quotas").stream()
                .map(JsonObject.class::cast)
                .filter(each -> each.getString("quota").equals(quota))
                .flatMap(each -> each.getJsonArray("users").stream().map(JsonObject.class::cast))
                .map(user -> user.getString("kind") + " " + user.getString("name") + " " + user.getLong("used"))
                .toList();
    }

    @Test
    void operatorsSeeWhoUsesHowMuchAndOthersOnlyThemselves() {
        String session = ask("shown", "POST", "/v1/sessions", "{\"leaseMs\":600000}")
                .json()
                .getString("session");
        assertEquals(
                201,
                ask("shown", "PUT", file("shown/file") + "?parents=true", "12345")
                        .status());
        assertEquals(
                200, ask("shown", "PUT", lock("shown/file"), "", as(session)).status());
        String locks = "session " + session + " 1";
        until(
                "the replica has the lock",
                () -> users(ask("operator", "GET", "/v1/quotas", ""), "quotas.sessionLocks")
                        .contains(locks));

        Answer all = ask("operator", "GET", "/v1/quotas", "");
        assertTrue(users(all, "quotas.principalContentBytes").contains("principal shown 5"), all.text());
        assertTrue(users(all, "quotas.principalSessions").contains("principal shown 1"));
        assertTrue(users(all, "quotas.directoryNodes").contains("node " + printed("shown") + " 2"));
        Answer own = ask("shown", "GET", "/v1/quotas", "");
        assertEquals(List.of("principal shown 2"), users(own, "quotas.principalNodes"));
        assertEquals(List.of(locks), users(own, "quotas.sessionLocks"));
        assertFalse(ask("a", "GET", "/v1/quotas", "").text().contains("shown"));
        assertEquals(403, ask("a", "GET", "/v1/quotas?principal=shown", "").status());
    }

    @Test
    void aPollThatIsRefusedKeepsNoWatch() {
        String session =
                ask("a", "POST", "/v1/sessions", "{\"leaseMs\":600000}").json().getString("session");
        assertEquals(
                403,
                ask("shown", "GET", "/v1/events?name=/ls/local&waitMs=1000", "", as(session))
                        .status());
        assertEquals(List.of(), users(ask("shown", "GET", "/v1/quotas", ""), "quotas.watches"));
        assertEquals(204, ask("a", "DELETE", session(session), "").status());
    }

    @Test
    void longHeadersCountForThePrincipal() {
        Answer own = ask("wordy", "GET", "/v1/quotas", "", "Cookie: " + "c".repeat(10_000));

        assertEquals(1, users(own, "bodyBytes").size(), own.text());
        assertTrue(users(own, "bodyBytes").get(0).startsWith("principal wordy "), own.text());
    }

    @Test
    void aMalformedTransactionCountsForTheRate() {
        // Such a transaction takes more than the allowance for a second.
        String reads = String.join(",", Collections.nCopies(128, "{\"op\":\"read\",\"name\":\"/ls/local\"}"));
        int status = 400;
        for (int round = 0; round < 100 && status == 400; round++) {
            ask("sloppy", "POST", "/v1/txn", "{\"then\":[" + reads + "]}");
            status = ask("sloppy", "POST", "/v1/txn", "{\"then\":").status();
        }

        assertEquals(429, status);
    }

    @Test
    void onePrincipalGetsOnlyAPartOfTheConnectionsAndOperatorsAlwaysGetOne() throws IOException {
        String session = ask("leaker", "POST", "/v1/sessions", "{\"leaseMs\":600000}")
                .json()
                .getString("session");
        List<Socket> leaked = new ArrayList<>();
        try {
            leakAll("leaker", leaked);
            assertEquals("404", connect(leakedAt(), "DELETE /v1/nodes/ls/local/none", "leaker", leaked));
            assertEquals(
                    "200",
                    connect(
                            leakedAt(),
                            "POST " + session(session) + "/keepalive",
                            "{\"waitMs\":60000}",
                            "leaker",
                            leaked));
            assertTrue(
                    leaked.get(leaked.size() - 1).getInputStream().readAllBytes().length > 0,
                    "it has left the reserve");
            assertEquals("200", connect("a", leaked));
            leakAll("a", leaked);
            assertEquals("200", connect("operator", leaked));
        } finally {
            for (Socket each : leaked) {
                each.close();
            }
        }
    }

    @Test
    void silentConnectionsLeaveRoomForPrincipals() throws IOException {
        URI replica = URI.create(cell.urls().get(1));
        List<Socket> silent = new ArrayList<>();
        try {
            while (silent.size() < 2 * CONNECTIONS) {
                silent.add(new Socket(replica.getHost(), replica.getPort()));
            }
            assertEquals("200", connect(replica, "GET /v1/whoami", "a", silent));
        } finally {
            for (Socket each : silent) {
                each.close();
            }
        }
    }

    private static void leakAll(String principal, List<Socket> leaked) throws IOException {
        String status = connect(principal, leaked);
        while (status.equals("200")) {
            status = connect(principal, leaked);
        }
        assertEquals("503", status);
    }

    /** Makes a request on a new connection, which stays open. Returns the status. */
    private static String connect(String principal, List<Socket> leaked) throws IOException {
        return connect(leakedAt(), "GET /v1/whoami", principal, leaked);
    }

    private static URI leakedAt() {
        return URI.create(cell.urls().get(2));
    }

    private static String connect(URI replica, String line, String principal, List<Socket> leaked) throws IOException {
        return connect(replica, line, "", principal, leaked);
    }

    private static String connect(URI replica, String line, String body, String principal, List<Socket> leaked)
            throws IOException {
        Socket socket = new Socket(replica.getHost(), replica.getPort());
        leaked.add(socket);
        socket.setSoTimeout(30_000);
        String request = line + " HTTP/1.1\r\nHost: localhost\r\n" + by(principal) + "\r\nContent-Length: "
                + body.length() + "\r\n\r\n" + body;
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII).substring(9);
    }

    @Test
    void aPrincipalOverItsRateCanKeepItsSessionAndGiveBack() {
        String session = ask("hasty", "POST", "/v1/sessions", "{\"leaseMs\":600000}")
                .json()
                .getString("session");
        assertEquals(200, ask("hasty", "PUT", lock("hasty"), "", as(session)).status());
        assertEquals(201, ask("hasty", "PUT", file("keepalive"), "x").status());
        String read = "{\"op\":\"read\",\"name\":\"/ls/local/keepalive\"}";
        String large = "{\"then\":[" + (read + ",").repeat(127) + read + "]}";
        until(
                "the rate is used up",
                () -> ask("hasty", "POST", "/v1/txn", large).status() == 429);

        assertEquals(
                200, ask("hasty", "POST", session(session) + "/keepalive", "").status());
        assertEquals(200, ask("hasty", "DELETE", lock("hasty"), "", as(session)).status());
        String delete = "{\"then\":[{\"op\":\"delete\",\"name\":\"/ls/local/keepalive\"}]}";
        assertEquals(200, ask("hasty", "POST", "/v1/txn", delete).status());
        assertEquals(204, ask("hasty", "DELETE", session(session), "").status());
    }
}
