package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.local.LocalCell;
import io.lockservice.process.Waiting;
import io.lockservice.server.registry.StatusLog;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What programs and operators say about instances, and who gets to see it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
final class StatusesTest {
    private LocalCell cell;
    private RegistryCalls calls;
    private String[] session;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        cell = new LocalCell(directory, 3, RegistryCalls.CHECKS).started();
        calls = new RegistryCalls(cell);
        session = calls.session();
    }

    @AfterAll
    void stop() {
        cell.close();
    }

    private void register(String instance, String fields) {
        calls.must("PUT", "/v1/services/" + instance, "{\"address\":\"127.0.0.1\",\"port\":80" + fields + "}", session);
    }

    @Test
    void onlyInstancesThatAreUpAreHandedOut() {
        register("mixed/a", "");
        register("mixed/b", ",\"status\":\"down\",\"reason\":\"loading\",\"tags\":[\"Cold\"]");
        register("mixed/c", ",\"status\":\"draining\"");
        assertEquals(List.of("a up"), calls.instances("mixed"));
        assertEquals(List.of("a up", "b down loading", "c draining"), calls.instances("mixed?status=any"));
        assertEquals(List.of("c draining"), calls.instances("mixed?status=draining"));
        assertEquals(
                1,
                calls.get("/v1/services?names=mixed")
                        .getJsonObject("services")
                        .getJsonArray("mixed")
                        .size());
        assertEquals(
                "[{\"name\":\"mixed\",\"instanceCount\":1,\"up\":1,\"down\":1,\"draining\":1}]",
                calls.get("/v1/services?search=cold").getJsonArray("services").encode());
    }

    @Test
    void aServiceWithoutInstancesStaysVisibleUntilItIsRetired() {
        register("gone%22/a", "");
        calls.instances("gone%22");
        calls.must("DELETE", "/v1/services/gone%22/a", "");
        assertEquals(
                0,
                calls.get("/v1/services?search=gone").getJsonArray("services").size());
        assertEquals(
                1,
                calls.get("/v1/services?search=gone&status=any")
                        .getJsonArray("services")
                        .size());
        assertTrue(calls.must("GET", "/metrics", "").contains("service=\"gone\\\"\",status=\"up\"} 0\n"));
        calls.must("DELETE", "/v1/nodes/ls/local/services/gone%22", "");
        assertEquals(
                0,
                calls.get("/v1/services?search=gone&status=any")
                        .getJsonArray("services")
                        .size());
    }

    @Test
    void aServiceSaysWhyItsInstancesHaveLeft() {
        register("left/clean", "");
        register("left/stopping", ",\"status\":\"draining\"");
        register("left/broken", ",\"status\":\"down\",\"reason\":\"no database\"");
        String[] crashing = calls.session();
        calls.must("PUT", "/v1/services/left/crashed", "{\"address\":\"10.1.0.1\",\"port\":25}", crashing);
        String[] closing = calls.session();
        calls.must("PUT", "/v1/services/left/closed", "{\"address\":\"10.1.0.2\",\"port\":25}", closing);
        List.of("clean", "stopping", "broken").forEach(id -> calls.must("DELETE", "/v1/services/left/" + id, ""));
        calls.must("DELETE", "/v1/sessions/" + closing[1], "");
        cell.expire(crashing[1]);
        Waiting.until("all have left", () -> calls.instances("left?status=any").isEmpty());

        JsonObject service = calls.get("/v1/services/left?status=any");
        assertEquals(
                List.of(
                        "crashed expired: its lease expired",
                        "closed deregistered: it was deregistered",
                        "broken failed: it was deregistered while it was down: no database",
                        "stopping drained: it was deregistered while it was draining",
                        "clean deregistered: it was deregistered"),
                service.getJsonArray("departures").stream()
                        .map(JsonObject.class::cast)
                        .map(each ->
                                each.getString("id") + " " + each.getString("cause") + ": " + each.getString("reason"))
                        .toList());
        assertEquals(
                "10.1.0.1:25",
                service.getJsonArray("departures").getJsonObject(0).getString("address"));
        assertTrue(service.getBoolean("exists"));
        assertEquals(false, calls.get("/v1/services/lfet?status=any").getBoolean("exists"));
    }

    @Test
    void aServiceWithOnlyADrainIsNotDown() {
        calls.must("PUT", "/v1/nodes/ls/local/services/preview", "{\"parents\":true}");
        calls.must("PUT", "/v1/services/preview/a/drain", "{\"absent\":true}");
        JsonObject listed = calls.get("/v1/services?search=preview&status=any")
                .getJsonArray("services")
                .getJsonObject(0);
        assertTrue(listed.getBoolean("retired"));
        assertEquals(false, calls.must("GET", "/metrics", "").contains("preview"));
    }

    @Test
    void aDrainOutlastsTheRegistrationAndIsAudited() throws Exception {
        register("drained/a", "");
        assertEquals(
                404, calls.send("PUT", "/v1/services/drained/typo/drain", "").statusCode());
        calls.must("PUT", "/v1/services/drained/a/drain", "{\"reason\":\"new kernel\"}");
        assertEquals(List.of(), calls.instances("drained"));
        calls.must("DELETE", "/v1/services/drained/a", "");
        assertEquals(
                JsonArray.of("a"), calls.get("/v1/services/drained?status=any").getJsonArray("absentDrains"));
        register("drained/a", ",\"status\":\"up\"");
        assertEquals(List.of("a draining new kernel"), calls.instances("drained?status=any"));
        calls.must("DELETE", "/v1/services/drained/a/drain", "");
        calls.must("DELETE", "/v1/services/drained/a/drain", "");
        assertEquals(List.of("a up"), calls.instances("drained"));

        Path log = cell.data(calls.asked).resolve("audit/audit.0.log");
        Waiting.until("the audit log", () -> text(log).contains("undrain"));
        assertEquals(
                List.of("drain new kernel", "undrain null"),
                text(log)
                        .lines()
                        .map(JsonObject::new)
                        .filter(line -> line.getString("target").equals("/ls/test/services/drained/a"))
                        .map(line -> line.getString("action") + " " + line.getString("reason"))
                        .toList());
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (java.io.IOException failed) {
            throw new AssertionError(failed);
        }
    }

    @Test
    void anIdIsDrainedBeforeItRegisters() {
        calls.must("PUT", "/v1/services/early/a/drain", "{\"reason\":\"new machine\",\"absent\":true}");
        JsonObject absent = calls.get("/v1/services/early?status=any")
                .getJsonArray("drains")
                .getJsonObject(0);
        assertEquals("a new machine", absent.getString("id") + " " + absent.getString("reason"));

        register("early/a", "");
        assertEquals(List.of("a draining new machine"), calls.instances("early?status=any"));
    }

    private JsonObject verdict(String instance, String source) {
        return calls.get("/v1/services/" + instance)
                .getJsonObject("instance")
                .getJsonObject("verdicts")
                .getJsonObject(source);
    }

    @Test
    void aDrainHidesNeitherOfTheOtherVerdictsAndEachChangeIsKeptAndLogged() {
        try (LogLines log = new LogLines(StatusLog.class.getName())) {
            // The replica's own port answers 404 there.
            String check = "{\"address\":\"127.0.0.1\",\"port\":"
                    + URI.create(cell.replica(1).url()).getPort()
                    + ",\"check\":{\"http\":\"/missing\",\"intervalMs\":500,\"timeoutMs\":30000}";
            calls.must("PUT", "/v1/services/repair/a", check + "}");
            calls.await("repair", "a down the check got HTTP 404");
            calls.must("PUT", "/v1/services/repair/a/drain", "{\"reason\":\"disk\"}");
            calls.must("PUT", "/v1/services/repair/a", check + ",\"status\":\"down\",\"reason\":\"loading\"}");
            String since = verdict("repair/a", "program").getString("since");
            calls.must("PUT", "/v1/services/repair/a", check + ",\"status\":\"down\",\"reason\":\"half way\"}");

            assertEquals(List.of("a draining disk"), calls.instances("repair?status=any"));
            assertEquals("the check got HTTP 404", verdict("repair/a", "check").getString("reason"));
            assertEquals(
                    JsonObject.of("status", "down", "reason", "half way", "since", since),
                    verdict("repair/a", "program"));
            assertEquals("127.0.0.1", verdict("repair/a", "drain").getString("address"));

            calls.must("DELETE", "/v1/services/repair/a", "");
            JsonObject gone = calls.get("/v1/services/repair/a");
            assertNull(gone.getJsonObject("instance"));
            assertEquals(
                    List.of(
                            "registration it was deregistered while it was draining: disk",
                            "program half way",
                            "program loading",
                            "drain disk",
                            "check the check got HTTP 404",
                            "registration not checked yet"),
                    gone.getJsonArray("changes").stream()
                            .map(JsonObject.class::cast)
                            .map(each -> each.getString("source") + " " + each.getString("reason"))
                            .toList());
            Waiting.until(
                    "a line at each replica",
                    () -> log.containing("instance repair/a is down; check at ").size() == 3);
        }
    }

    @Test
    void aWatcherGetsOnlyWhatHasChanged() {
        List.of("a", "b", "c", "d").forEach(id -> register("watched/" + id, ""));
        long since = calls.get("/v1/services/watched").getLong("revision");
        register("watched/a", ",\"weight\":2");
        register("watched/b", ",\"status\":\"down\"");
        calls.must("DELETE", "/v1/services/watched/c", "");
        calls.instances("watched");
        HttpResponse<String> reply =
                calls.send("GET", "/v1/services/watched?changes=true&waitMs=20000&since=" + since, "");
        JsonObject changes = new JsonObject(reply.body());
        assertFalse(changes.containsKey("instances"));
        assertEquals(1, changes.getJsonArray("changed").size());
        assertEquals(2, changes.getJsonArray("changed").getJsonObject(0).getInteger("weight"));
        assertEquals(JsonArray.of("b", "c"), changes.getJsonArray("removed"));
        assertTrue(reply.headers().firstValue("Lockservice-Data").isPresent());

        for (int i = 0; i < 30; i++) {
            register("watched/a", "");
            calls.instances("watched");
        }
        assertEquals(
                List.of("a up", "d up"), calls.instances("watched?changes=true&since=" + since), "too old for changes");
    }

    @Test
    void otherToolsGetTheirFormats() {
        register("Tools/a", ",\"tags\":[\"x\"],\"metadata\":{\"my.zone\":\"a\"},\"status\":\"down\"");
        register("tools/b", ",\"metadata\":{\"secure\":\"true\"}");
        calls.must("PUT", "/v1/files/ls/local/services/tools/bad", "{\"address\":\"a/b c\",\"port\":1}");
        JsonObject group =
                new JsonArray(calls.must("GET", "/v1/discovery/prometheus?names=Tools", "")).getJsonObject(0);
        assertEquals(JsonArray.of("127.0.0.1:80"), group.getJsonArray("targets"));
        assertEquals("down", group.getJsonObject("labels").getString("__meta_lockservice_status"));
        assertEquals(",x,", group.getJsonObject("labels").getString("__meta_lockservice_tags"));
        assertEquals("a", group.getJsonObject("labels").getString("__meta_lockservice_metadata_my_zone"));
        JsonObject services = calls.get("/v1/discovery/traefik?names=Tools,tools")
                .getJsonObject("http")
                .getJsonObject("services");
        assertEquals(2, services.size());
        assertEquals(
                "[{\"url\":\"https://127.0.0.1:80\"}]",
                services.getJsonObject("tools")
                        .getJsonObject("loadBalancer")
                        .getJsonArray("servers")
                        .encode());
        assertEquals(
                400, calls.send("GET", "/v1/discovery/traefik?domain=a%60)", "").statusCode());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a | 'status':'UP' | status",
                "a | 'check':{} | exactly one",
                "a | 'check':{'tcp':true,'http':'/'} | exactly one",
                "a | 'check':{'http':'http://127.0.0.2/'} | own address",
                "a | 'check':{'http':'/a b'} | percent-encoded",
                "a | 'check':{'tcp':true,'intervalMs':5} | from 500",
                "a | 'check':{'tcp':true,'interval':'5s'} | intervalMs",
                "a | 'check':{'grpc':'/shop.Cart/Get'} | name of a service",
                "a | 'check':{'tcp':true,'headers':{'Host':'a'}} | sends nothing",
                "a | 'check':{'http':'/','headers':{'Host:':'a'}} | without a colon",
                "a | 'check':{'http':'/','headers':{'A':'1\\r\\nB: 2'}} | line break",
                "a | 'check':{'http':'/','headers':{'Host':'a','host':'b'}} | twice",
                "a | 'check':{'http':'/','headers':{'Content-Length':'9'}} | leave it out",
                ".headers:a | 'weight':1 | choose another",
                ".drain:a | 'weight':1 | choose another"
            },
            quoteCharacter = '`')
    void aMistakeIsNamed(String id, String field, String hint) {
        String body = "{'address':'127.0.0.1','port':80," + field + "}";
        HttpResponse<String> refused = calls.send("PUT", "/v1/services/wrong/" + id, body.replace('\'', '"'), session);
        assertEquals(400, refused.statusCode(), refused::body);
        assertTrue(refused.body().contains(hint), refused::body);
    }
}
