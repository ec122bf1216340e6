package io.lockservice.server.contract;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules of docs/using/jobs.md over HTTP. */
final class JobContractTest extends ContractTest {
    private final String directory = unique("jobs");
    private final String name = directory + "/report";

    private static String job(String component) {
        return "/v1/jobs/ls/local/" + component;
    }

    private static String tick(long number) {
        return "{\"tick\":" + number + "}";
    }

    private static JsonObject hold(String component) {
        return send("PUT", lock(component), "{\"leaseMs\":600000}", "Lockservice-Host: web-1")
                .json();
    }

    private static void end(JsonObject grant) {
        assertEquals(2, send("DELETE", grant.getString("release"), "").status() / 100);
    }

    private static Answer begin(String component, JsonObject grant, String body) {
        return send(
                "POST",
                job(component),
                body,
                "Lockservice-Sequencer: " + grant.getString("sequencer"),
                "Idempotency-Key: same");
    }

    private static Answer finish(String component, JsonObject grant, boolean succeeded) {
        JsonObject body =
                JsonObject.of("token", grant.getLong("token"), "succeeded", succeeded, "message", "é".repeat(300));
        return send("PUT", job(component), body.encode(), "Idempotency-Key: same");
    }

    /** Returns the status of a tick, or the outcome of a failed request. */
    private static String said(Answer answer) {
        return answer.status() == 200 ? answer.json().getString("status") : answer.outcome();
    }

    private static String run(String component, String body, boolean succeeds) {
        JsonObject grant = hold(component);
        assertEquals("running", said(begin(component, grant, body)));
        String status = said(finish(component, grant, succeeds));
        end(grant);
        return status;
    }

    private String ask(String body) {
        return said(send("POST", job(name), body));
    }

    @Test
    void aCompletedTickAndOlderTicksNeverRunAgain() {
        assertEquals("due", ask(tick(7)));
        assertEquals("404 no-such-node", get(job(name)).outcome());
        assertEquals("completed", run(name, tick(7), true));
        assertEquals("completed", run(name, tick(9), true));
        moveLeader();

        JsonObject late = hold(name);
        for (long number : List.of(7L, 9L)) {
            assertEquals("completed", ask(tick(number)));
            assertEquals("completed", said(begin(name, late, tick(number))));
        }
        assertEquals("409 tick-superseded", ask(tick(8)));
        assertEquals("409 tick-superseded", said(begin(name, late, tick(8))));
        JsonObject success = get(job(name)).json().getJsonObject("lastSuccess");
        assertEquals(List.of(9, "web-1"), List.of(success.getInteger("tick"), success.getString("host")));
        assertTrue(success.getLong("durationMs") < 60_000, success::encode);
    }

    @Test
    void requestsCanBeRepeated() {
        JsonObject grant = hold(name);
        for (int i = 0; i < 3; i++) {
            assertEquals(1, begin(name, grant, tick(1)).json().getInteger("attempt"));
        }
        assertEquals("due", ask(tick(1)));
        assertEquals("running", said(get(job(name))));
        for (int i = 0; i < 3; i++) {
            assertEquals(5_000, finish(name, grant, false).json().getInteger("retryAfterMs"));
        }
        assertEquals("400 bad-request header:Lockservice-Sequencer", said(begin(name, grant, tick(1))));
        assertEquals("409 not-held", said(finish(name, grant, true)));
        assertEquals(1, get(job(name)).json().getInteger("attempts"));
    }

    @Test
    void aTickHasABoundedNumberOfAttempts() {
        assertEquals(
                List.of("due", "due", "failed"),
                List.of(run(name, tick(1), false), run(name, tick(1), false), run(name, tick(1), false)));
        Answer refused = send("POST", job(name), tick(1));
        assertEquals("409 tick-failed", refused.outcome());
        assertTrue(
                refused.json().getString("detail").endsWith("has failed 3 times, last on web-1: " + "é".repeat(256)),
                refused::text);
        assertEquals("completed", run(name, "{\"tick\":1,\"maxAttempts\":4}", true));
        assertEquals("due", run(name, tick(2), false));
    }

    @Test
    void aRunThatLosesItsLockIsTakenOverAndCannotRecordAResult() {
        JsonObject dead = hold(name);
        begin(name, dead, tick(1));
        expire(dead.getString("session"));
        JsonObject shown = get(job(name)).json();
        assertEquals("due", shown.getString("status"));
        assertNull(shown.getJsonObject("lastFailure").getLong("durationMs"));

        JsonObject standby = hold(name);
        assertEquals(2, begin(name, standby, tick(1)).json().getInteger("attempt"));
        assertEquals("409 not-held", said(finish(name, dead, true)));
        assertEquals("412 sequencer-invalid", said(begin(name, dead, tick(2))));
        assertEquals("completed", said(finish(name, standby, true)));
    }

    @Test
    void aResultCountsAfterTheLossOfTheLockUntilAnotherRunBegins() {
        JsonObject cutOff = hold(name);
        begin(name, cutOff, tick(1));
        expire(cutOff.getString("session"));
        JsonObject standby = hold(name);
        assertEquals("completed", said(finish(name, cutOff, true)));
        assertEquals("completed", said(begin(name, standby, tick(1))));
    }

    @Test
    void theLastAttemptCanDieToo() {
        String body = "{\"tick\":1,\"maxAttempts\":1}";
        JsonObject dead = hold(name);
        begin(name, dead, body);
        end(dead);
        assertEquals("409 tick-failed", said(begin(name, hold(name), body)));
        assertEquals("409 tick-failed", ask(body));
    }

    @Test
    void aJobNeverOverwritesAnotherFile() {
        write(name, "settings");
        assertEquals("409 not-a-job", said(begin(name, hold(name), tick(1))));
        assertEquals("409 not-a-job", get(job(name)).outcome());
        assertEquals("409 not-a-job", said(send("POST", job(directory), tick(1))));
        assertEquals("settings", get(file(name)).text());
    }

    @Test
    void aRunNeedsTheExclusiveLockOfItsOwnName() {
        assertEquals("400 bad-request header:Lockservice-Sequencer", said(begin(name, hold(name + "-other"), tick(1))));
        JsonObject shared = granted(name, open(), "{\"mode\":\"shared\"}");
        assertEquals("400 bad-request header:Lockservice-Sequencer", said(begin(name, shared, tick(1))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST | {}                                          | everyMs
            POST | {"everyMs":60000}                           | timeMs
            POST | {"everyMs":60,"timeMs":1800000000000}       | everyMs
            POST | {"everyMs":60000,"timeMs":1800000000}       | timeMs
            POST | {"everyMs":60000,"timeMs":9000000000000000} | timeMs
            POST | {"tick":1,"timeMs":9000000000000000}        | timeMs
            POST | {"tick":-1}                                 | tick
            POST | {"tick":1,"maxAttempts":0}                  | maxAttempts
            PUT  | {"token":1}                                 | succeeded
            PUT  | {"succeeded":true}                          | token
            """)
    void aMistakeNamesItsField(String method, String body, String field) {
        assertEquals("400 bad-request " + field, send(method, job(name), body).outcome());
    }

    @Test
    void jobsAreListedInPagesAndCanBeDeleted() {
        List.of("/a", "/b", "/b-2", "/c/d").forEach(each -> run(directory + each, tick(1), true));
        run(directory + "-beside", tick(1), true);
        write(directory + "/plain", "{}");
        String list = "/v1/jobs?limit=3&prefix=/ls/local/" + directory;
        Answer first = get(list);
        assertEquals(
                List.of(printed(directory + "/a"), printed(directory + "/b"), printed(directory + "/b-2")),
                first.texts("jobs", "name"));
        Answer second = get(list + "&after=" + first.json().getString("next"));
        assertEquals(List.of(printed(directory + "/c/d")), second.texts("jobs", "name"));
        assertFalse(second.json().containsKey("next"));
        assertEquals(List.of(printed(directory + "/b")), get(list + "/b").texts("jobs", "name"));

        assertEquals(204, send("DELETE", node(directory + "/b"), "").status());
        assertEquals(List.of(), get(list + "/b").texts("jobs", "name"));
        assertEquals("completed", run(directory + "/b", tick(0), true));
    }

    @Test
    void aJobIsOverdueUntilItsNextSuccess() {
        String overdue = "/v1/jobs?overdue=true&prefix=/ls/local/" + directory;
        run(name, "{\"tick\":1,\"overdueMs\":1000}", true);
        run(directory + "/hourly", "{\"everyMs\":3600000,\"timeMs\":" + System.currentTimeMillis() + "}", true);
        until("the job is overdue", () -> get(overdue).texts("jobs", "name").equals(List.of(printed(name))));
        run(name, "{\"tick\":2,\"everyMs\":3600000}", false);
        untilAllHaveApplied();
        List<String> metrics = get("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith("lockservice_job"))
                .toList();
        assertLinesMatch(
                List.of(
                        "lockservice_jobs_overdue\\{.*} 1",
                        "lockservice_job_overdue_seconds\\{.*name=\"" + printed(name) + "\"} [\\d.]+"),
                metrics);

        run(name, "{\"tick\":2,\"everyMs\":3600000}", true);
        assertEquals(List.of(), get(overdue).texts("jobs", "name"));
    }
}
