package io.lockservice.server.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.settings.Settings;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The services of a cell in which only operators may list them. */
@ContractTest.OwnCell
class RestrictedServicesContractTest extends ContractTest {
    private static final String DENIED = "403 permission-denied";
    private static final String ALICE = "Authorization: Bearer token-of-alice";
    private static final String BOB = "Authorization: Bearer token-of-bob";
    private static final String OPERATOR = "Authorization: Bearer token-of-operator";
    private static final String HERE = "{\"address\":\"10.0.0.1\",\"port\":8080}";

    @BeforeAll
    static void startOwnCell(@TempDir Path data) throws Exception {
        startWith(data, Settings.DEFAULT, "alice", "bob", "operator");
        assertEquals(
                201,
                send("PUT", file("acl/alice") + "?parents=true", "alice", OPERATOR)
                        .status());
        assertEquals(
                201,
                send("PUT", file("acl/public"), "alice\nanonymous", OPERATOR).status());
        directory("services", "nobody");
    }

    @Test
    void aCallerFindsTheServicesThatItMayRead() {
        String web = service("alice");
        register(web, session());
        assertEquals(List.of("1"), found(web));
        assertEquals(
                1,
                get("/v1/services?names=" + web, ALICE)
                        .json()
                        .getJsonObject("services")
                        .getJsonArray(web)
                        .size());
        try (EventReader stream = calls.stream(1, "/v1/services/" + web, ALICE, "Accept: text/event-stream")) {
            assertEquals(1, stream.next().data().getJsonArray("instances").size());
        }
        assertTrue(get("/v1/services", ALICE).texts("services", "name").contains(web));
        assertFalse(get("/v1/services", BOB).texts("services", "name").contains(web));
        assertEquals(DENIED, get("/v1/services/" + web, BOB).outcome());
        assertEquals(DENIED, get("/v1/services?names=" + web, BOB).outcome());
    }

    @Test
    void aDepartureIsShownOnlyToThoseWhoCouldReadTheInstance() {
        String web = service("alice");
        String session = session();
        register(web, session);
        String acls = "{\"read\":\"nobody\"}";
        assertEquals(
                200,
                send("PUT", "/v1/acls/ls/local/services/" + web + "/1", acls, OPERATOR)
                        .status());
        send("DELETE", "/v1/services/" + web + "/1", "", OPERATOR);
        String path = "/v1/services/" + web + "?status=any";
        assertEquals(1, get(path, OPERATOR).json().getJsonArray("departures").size());
        assertEquals(0, get(path, ALICE).json().getJsonArray("departures").size());
        assertEquals(DENIED, get(path, BOB).outcome());
    }

    @Test
    void aCallerLearnsWhichNamesRulesGiveItInADirectoryThatItMayNotList() {
        String rule = "{\"read\":\"alice\",\"write\":\"alice\"}";
        for (String name : List.of("services/team-*", "services/solo", "listed")) {
            assertEquals(
                    200,
                    send("PUT", "/v1/acl-rules/ls/local/" + name, rule, OPERATOR)
                            .status());
        }
        for (String name : List.of("team", "team-", "team-web", "team-web/below", "teams")) {
            assertEquals(
                    201,
                    send("PUT", "/v1/nodes/ls/local/services/" + name, "{}", OPERATOR)
                            .status());
        }
        directory("services/team-secret", "nobody");
        untilAllHaveApplied(OPERATOR);
        assertEquals(List.of("", "/services/solo", "/services/team-", "/services/team-web"), entryPoints(ALICE));
        assertEquals(List.of(""), entryPoints(BOB));
        assertEquals(List.of(""), entryPoints(OPERATOR));
    }

    /** Without the root's name. */
    private static List<String> entryPoints(String caller) {
        return get("/v1/whoami?entryPoints=true", caller).json().getJsonArray("entryPoints").stream()
                .map(name -> name.toString().replaceFirst("^/ls/[^/]+", ""))
                .toList();
    }

    @Test
    void aRegistrationHasADnsNameOnlyIfAnonymousCallersMayReadIt() {
        assertNull(register(service("alice"), session()).json().getString("dns"));
        assertNotNull(register(service("public"), session()).json().getString("dns"));
    }

    @Test
    void theFileOfALockIsAnInstanceWhileTheLockIsHeld() {
        String web = service("alice");
        String holder = as(session());
        String name = "/ls/local/services/" + web + "/1";
        assertEquals(200, send("PUT", "/v1/locks" + name, "{}", ALICE, holder).status());
        assertEquals(
                200,
                send("PUT", "/v1/files" + name + "?ephemeral=true", HERE, ALICE, holder)
                        .status());
        assertEquals(List.of("1"), found(web));
        assertEquals(
                201,
                send("POST", "/v1/handles", "{\"name\":\"" + name + "\"}", ALICE, holder)
                        .status());
        assertEquals(200, send("DELETE", "/v1/locks" + name, "", ALICE, holder).status());
        assertEquals(List.of(), found(web));
    }

    @Test
    void candidatesWithDifferentPrincipalsSucceedEachOtherAsTheLeader() {
        String web = service("alice");
        register(web, session());
        for (String candidate : List.of(ALICE, BOB)) {
            String sequencer = send("PUT", lock(web), "{\"leaseMs\":600000}", candidate)
                    .json()
                    .getString("sequencer");
            String fence = "Lockservice-Sequencer: " + sequencer;
            assertEquals(
                    "200",
                    send("PUT", "/v1/services/" + web + "/1/leader", "", candidate, fence)
                            .outcome());
            assertEquals(List.of("1"), found(web + "?tag=leader"));
            send("DELETE", lock(web) + "?force=true", "", OPERATOR);
            assertEquals(List.of(), found(web + "?tag=leader"));
        }
    }

    private static String service(String readers) {
        String name = unique("web");
        directory("services/" + name, readers);
        return name;
    }

    private static void directory(String path, String readers) {
        assertEquals(
                201, send("PUT", "/v1/nodes/ls/local/" + path, "{}", OPERATOR).status());
        assertEquals(
                200,
                send(
                                "PUT",
                                "/v1/acls/ls/local/" + path + "?recursive=false",
                                "{\"read\":\"" + readers + "\"}",
                                OPERATOR)
                        .status());
    }

    private static String session() {
        return send("POST", "/v1/sessions", "{\"leaseMs\":600000}", ALICE)
                .json()
                .getString("session");
    }

    private static Answer register(String service, String session) {
        Answer made = send("PUT", "/v1/services/" + service + "/1", HERE, ALICE, as(session));
        assertEquals(201, made.status(), made.text());
        return made;
    }

    private static List<String> found(String service) {
        return get("/v1/services/" + service, ALICE).texts("instances", "id");
    }
}
