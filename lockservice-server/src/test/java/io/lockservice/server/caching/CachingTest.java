package io.lockservice.server.caching;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Waiting;
import io.lockservice.server.contract.Answer;
import io.lockservice.server.contract.ContractTest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;

/** Tests with sessions that keep copies. */
abstract class CachingTest extends ContractTest {
    /** The longest lease of a session that keeps copies. */
    static final long LEASE_MS = 60_000;

    /** A timeout that is longer than any test lets a write wait. */
    static final String PATIENTLY = "Lockservice-Timeout-Ms: 30000";

    private final List<String> sessions = new ArrayList<>();

    /** After a change of leader, a session that is left open would delay the writes of other tests. */
    @AfterEach
    void closeSessions() {
        sessions.forEach(CachingTest::takesIn);
        sessions.forEach(session -> send("DELETE", session(session), "", PATIENTLY));
    }

    /** Opens a session that keeps copies. */
    String caching() {
        return caching(LEASE_MS);
    }

    String caching(long leaseMs) {
        Answer opened = opening(new JsonObject().put("cache", true).put("leaseMs", leaseMs));
        assertEquals(201, opened.status(), opened.text());
        String session = opened.json().getString("session");
        sessions.add(session);
        return session;
    }

    static Answer opening(JsonObject body) {
        return send("POST", "/v1/sessions", body.encode());
    }

    /** Reads, and asks to keep a copy. */
    static Answer read(String target, String session) {
        return get(target + (target.contains("?") ? "&" : "?") + "cache=true", as(session));
    }

    /** The header that says whether the session may keep a copy. */
    static String cacheable(Answer read) {
        return read.header("Lockservice-Cacheable");
    }

    /** Reads, and expects that the session may keep a copy. */
    static Answer keeps(String target, String session) {
        Answer read = read(target, session);
        assertEquals("true", cacheable(read), target + ": " + read.text());
        return read;
    }

    /** A new file with the content "old", of which the session has a copy. */
    static String cachedFile(String session) {
        String file = unique("cached");
        write(file, "old");
        assertEquals("old", keeps(file(file), session).text());
        return file;
    }

    /** Starts to write a file without a session, and does not wait for the answer. */
    static CompletableFuture<Answer> beginWrite(String component, String content) {
        return begin("PUT", file(component) + "?parents=true", content, PATIENTLY);
    }

    /** The names of the copies that the session has to drop and has not acknowledged. */
    static List<String> toDrop(String session) {
        return told(session).stream()
                .filter(event -> event.getString("type").equals("invalidate"))
                .map(event -> event.getString("name"))
                .toList();
    }

    /** Waits until the session is told to drop copies, and expects exactly these. */
    static void isToldToDrop(String session, String... components) {
        until("the session is told to drop a copy", () -> !toDrop(session).isEmpty());
        List<String> names =
                List.of(components).stream().map(CachingTest::printed).toList();
        assertEquals(names, toDrop(session));
    }

    /** Waits until the session is told of a change of leader. */
    static void isToldOfANewLeader(String session) {
        until(
                "the session is told of a new leader",
                () -> told(session).stream()
                        .anyMatch(event -> event.getString("type").equals("leader-changed")));
    }

    /** Acknowledges all events of the session. */
    static void takesIn(String session) {
        JsonArray events = send("POST", session(session) + "/keepalive", "{\"ack\":0}")
                .json()
                .getJsonArray("events");
        if (events != null && !events.isEmpty()) {
            long last = events.getJsonObject(events.size() - 1).getLong("seq");
            send("POST", session(session) + "/keepalive", "{\"ack\":" + last + "}");
        }
    }

    static Answer done(CompletableFuture<Answer> change) {
        Answer done = Waiting.result(change);
        assertEquals(2, done.status() / 100, done.text());
        return done;
    }

    /** Expects that a change waits until each of these sessions has dropped its copies, and for no other session. */
    static void waitsFor(CompletableFuture<Answer> change, List<String> sessions, String... components) {
        for (String session : sessions) {
            isToldToDrop(session, components);
        }
        for (String session : sessions) {
            assertFalse(change.isDone(), "it waits for " + session);
            takesIn(session);
        }
        done(change);
    }

    static void assertElapsed(long leastMs, long sinceNanos) {
        long elapsedMs = (System.nanoTime() - sinceNanos) / 1_000_000;
        assertTrue(elapsedMs >= leastMs, "after " + elapsedMs + " ms");
    }
}
