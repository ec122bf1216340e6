package io.lockservice.server.names;

import static io.lockservice.process.Waiting.result;
import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.server.contract.Answer;
import io.lockservice.server.contract.ContractTest;
import io.lockservice.server.contract.EventReader;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.naming.NameNotFoundException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tag of a leader, in every interface that finds instances. */
final class LeaderContractTest extends ContractTest {
    private final String web = unique("web");
    private final String election = unique("election");
    private final String service = "/v1/services/" + web;

    @BeforeEach
    void registerTwoInstances() {
        register("a");
        register("b");
    }

    private static String address(String id) {
        return "10.1.0." + (id.charAt(0) - 'a' + 1);
    }

    private void register(String id) {
        String body = JsonObject.of("address", address(id), "port", 80, "tags", List.of("blue"))
                .encode();
        assertEquals(201, send("PUT", service + "/" + id, body, as(open())).status());
    }

    private static String fence(JsonObject grant) {
        return "Lockservice-Sequencer: " + grant.getString("sequencer");
    }

    private Answer advertise(String id, JsonObject grant, String body) {
        return send("PUT", service + "/" + id + "/leader", body, fence(grant));
    }

    /** Acquires the election's lock in a new session, and advertises the instance. Returns the grant. */
    private JsonObject lead(String id, String lockOptions) {
        JsonObject grant = granted(election, open(), lockOptions);
        assertEquals(
                JsonObject.of("service", web, "id", id, "tag", "leader"),
                advertise(id, grant, "").json());
        return grant;
    }

    private List<String> tagged(String tag) {
        return get(service + "?tag=" + tag).texts("instances", "id");
    }

    private void assertLeaders(String... ids) {
        List<String> addresses =
                List.of(ids).stream().map(LeaderContractTest::address).toList();
        assertEquals(List.of(ids), tagged("leader"));

        String query = "?tag=leader&tag=blue&names=" + web;
        assertEquals(
                addresses.stream().map(each -> each + ":80").toList(),
                Answer.objects(new JsonArray(
                                get("/v1/discovery/prometheus" + query).text()))
                        .stream()
                        .map(group -> group.getJsonArray("targets").getString(0))
                        .toList());
        // The service stays in Traefik's configuration while it has no leader.
        JsonArray servers = get("/v1/discovery/traefik" + query)
                .json()
                .getJsonObject("http")
                .getJsonObject("services")
                .getJsonObject(web)
                .getJsonObject("loadBalancer")
                .getJsonArray("servers", new JsonArray());
        assertEquals(
                addresses.stream().map(each -> "http://" + each + ":80").toList(),
                Answer.objects(servers).stream()
                        .map(each -> each.getString("url"))
                        .toList());

        String name = "leader.tag." + web + ".service." + CELL_NAME + ".ls.";
        for (int port : cell.dnsPorts()) {
            until(name + " is " + addresses, () -> {
                try {
                    return DnsContractTest.recordsAt(port, name, "A").equals(addresses);
                } catch (NameNotFoundException none) {
                    return addresses.isEmpty();
                }
            });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"release", "expiry", "force", "close"})
    void theTagEndsWithTheHoldAndMovesToTheNextLeader(String end) {
        JsonObject first = lead("a", "{}");
        assertLeaders("a");
        assertEquals(
                JsonArray.of("blue", "leader"),
                get(service + "/a").json().getJsonObject("instance").getJsonArray("tags"));
        CompletableFuture<Answer> poll = begin(
                "GET",
                service + "?tag=leader&changes=true&waitMs=60000&since="
                        + get(service).revision(),
                "");

        String session = first.getString("session");
        switch (end) {
            case "release" -> release(election, session);
            case "expiry" -> expire(session);
            case "force" -> send("DELETE", lock(election) + "?force=true", "");
            default -> send("DELETE", session(session), "");
        }

        assertEquals(JsonArray.of("a"), result(poll).json().getJsonArray("removed"));
        assertLeaders();
        lead("b", "{}");
        assertEquals("412 sequencer-invalid", advertise("a", first, "").outcome());
        assertLeaders("b");
    }

    @Test
    void thereIsNoLeaderDuringALockDelay() {
        expire(lead("a", "{\"lockDelayMs\":60000}").getString("session"));
        assertLeaders();
    }

    @Test
    void aStreamFollowsAHandOverThroughAChangeOfTheCellsLeader() {
        JsonObject first = lead("a", "{}");
        try (EventReader stream = calls.stream(1, service + "?tag=leader", "Accept: text/event-stream")) {
            assertEquals(List.of("a"), ids(stream));
            moveLeader();
            release(election, first.getString("session"));
            assertEquals(List.of(), ids(stream));
            lead("b", "{}");
            assertEquals(List.of("b"), ids(stream));
        }
    }

    private static List<String> ids(EventReader stream) {
        return Answer.objects(stream.next().data().getJsonArray("instances")).stream()
                .map(each -> each.getString("id"))
                .toList();
    }

    @Test
    void theInstanceCanRegisterLaterAndTheHolderCanRepeatOrMoveItsTag() {
        JsonObject grant = lead("c", "{}");
        assertLeaders();
        register("c");
        assertLeaders("c");
        assertEquals(200, advertise("c", grant, "{}").status());
        assertEquals(200, advertise("a", grant, "{}").status());
        assertLeaders("a");
    }

    @Test
    void onlyOneOfSeveralElectionsGetsATag() {
        List<JsonObject> grants = IntStream.range(0, 6)
                .mapToObj(i -> granted(election + "-" + i, open(), "{}"))
                .toList();
        List<CompletableFuture<Answer>> racing = grants.stream()
                .map(grant -> begin("PUT", service + "/a/leader", "", fence(grant)))
                .toList();
        List<String> outcomes =
                racing.stream().map(each -> result(each).outcome()).toList();
        int winner = outcomes.indexOf("200");
        assertEquals(5, outcomes.stream().filter("409 node-exists"::equals).count(), outcomes::toString);

        JsonObject loser = grants.get((winner + 1) % grants.size());
        String refusal = advertise("b", loser, "{\"tag\":\"LEADER\"}").text();
        assertTrue(refusal.contains(printed(election + "-" + winner)), refusal);
        assertEquals(200, advertise("b", loser, "{\"tag\":\"shard/1\"}").status());
        assertEquals(List.of("b"), tagged("shard%2F1"));

        release(election + "-" + winner, grants.get(winner).getString("session"));
        assertEquals(200, advertise("b", loser, "").status());
        assertLeaders("b");
    }

    @Test
    void anInvalidRequestSaysWhatIsWrong() {
        String header = "400 bad-request header:Lockservice-Sequencer";
        assertEquals(header, send("PUT", service + "/a/leader", "").outcome());
        JsonObject shared = granted(election, open(), "{\"mode\":\"shared\"}");
        assertEquals(header, advertise("a", shared, "").outcome());
        for (String tag : List.of("", "x".repeat(65))) {
            assertEquals(
                    "400 bad-request tag",
                    advertise("a", shared, JsonObject.of("tag", tag).encode()).outcome());
        }
    }

    @Test
    void aCallerWhoMayNotWriteTheServiceLearnsNothingAboutItsLeader() {
        lead("a", "{}");
        JsonObject nobody = JsonObject.of("write", acl("somebody else"));
        assertEquals(
                200,
                send("PUT", "/v1/acls/ls/local/services/" + web + "?recursive=true", nobody.encode())
                        .status());
        JsonObject grant = granted(election + "-other", open(), "{}");
        for (String body : List.of("", "{\"tag\":\"unused\"}")) {
            assertEquals("403 permission-denied", advertise("b", grant, body).outcome());
        }
        assertLeaders("a");
    }
}
