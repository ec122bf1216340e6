package io.lockservice.server.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * "The Chubby lock service for loosely-coupled distributed systems" (Burrows, OSDI 2006), sections 2.8 and 2.9: sessions,
 * keep-alives and fail-overs. Each test covers one statement of the paper, in its order. A comment says where lockservice
 * differs on purpose. Caching has its own class in the package {@code caching}.
 */
final class ChubbySessionsTest extends ContractTest {
    private static final String PATIENT = "{\"ack\":0,\"waitMs\":60000}";
    private static final String PERMANENT = "{\"create\":\"permanent\"}";

    private static JsonObject keepAlive(String session, String body) {
        Answer kept = send("POST", session(session) + "/keepalive", body);
        assertEquals(200, kept.status(), kept.text());
        return kept.json();
    }

    private static long remainingMs(String session) {
        return get(session(session)).json().getLong("remainingMs");
    }

    private static long elapsedMs(long sinceNanos) {
        return (System.nanoTime() - sinceNanos) / 1_000_000;
    }

    private static List<JsonObject> leaderChanges(String session) {
        return told(session).stream()
                .filter(event -> event.getString("type").equals("leader-changed"))
                .toList();
    }

    // 2.8 Sessions and KeepAlives. The tests of the Java client cover how it counts its lease, jeopardy and the grace
    // period.

    @Test
    void handlesAndLocksAreValidAsLongAsTheSessionIs() {
        // 2.8: the handles, locks and cached data of a session stay valid as long as the session.
        String file = unique("valid");
        write(file, "");
        String session = open();
        String handle = handle(file, session, "read", "lock");
        assertEquals(200, through(handle, "PUT locks", file).status());
        keepAlive(session, "");
        assertEquals(200, through(handle, "GET files", file).status());
        send("DELETE", session(session), "");
        assertEquals("410 session-expired", through(handle, "GET files", file).outcome());
        assertEquals("free", get(lock(file)).json().getString("mode"));
    }

    @Test
    void aSessionEndsIfItIsClosedOrNotKeptAlive() {
        // 2.8: a session ends if the client closes it, or after a minute without calls and open handles. Here only the
        // lease counts (docs/adr/0012-where-sessions-differ-from-the-paper.md).
        String closed = open();
        assertEquals(204, send("DELETE", session(closed), "").status());
        assertEquals("410 session-expired", get(session(closed)).outcome());
        untilEnded(open("", 1_000));
    }

    @Test
    void aKeepAliveNeverShortensALease() {
        // 2.8: the master can extend the lease, and does not end the session before the lease.
        String session = open("", 60_000);
        long endsNanos = System.nanoTime() + remainingMs(session) * 1_000_000;
        for (int turn = 0; turn < 3; turn++) {
            long sent = System.nanoTime();
            long remainingMs = keepAlive(session, "").getLong("remainingMs");
            assertTrue(System.nanoTime() + remainingMs * 1_000_000 >= endsNanos, "it ends earlier than promised");
            endsNanos = sent + remainingMs * 1_000_000;
        }
    }

    @Test
    void theDefaultLeaseIsTwelveSeconds() {
        // 2.8: a new session, and each reply to a KeepAlive, gets 12 s unless the master is overloaded.
        long sent = System.nanoTime();
        JsonObject opened = send("POST", "/v1/sessions", "").json();
        assertEquals(12_000, opened.getLong("leaseMs"));
        assertTrue(opened.getLong("remainingMs") >= 12_000 - elapsedMs(sent) - 2, opened.encode());
        JsonObject kept = keepAlive(opened.getString("session"), "");
        assertTrue(kept.getLong("remainingMs") >= 12_000 - elapsedMs(sent) - 2, kept.encode());
    }

    @Test
    void aKeepAliveWaitsAndReturnsTheNewLease() {
        // 2.8: the master holds a KeepAlive back until the lease is nearly over. Here half of the lease is left then
        // (docs/adr/0012-where-sessions-differ-from-the-paper.md).
        long leaseMs = 2_000;
        String session = open("", leaseMs);
        long sent = System.nanoTime();
        JsonObject kept = keepAlive(session, "{\"ack\":0,\"waitMs\":60000}");
        // Allows for the difference between the clocks of client and replica.
        assertTrue(elapsedMs(sent) >= leaseMs / 2 * 8 / 10, "after " + elapsedMs(sent) + " ms");
        long sinceReplyMs = elapsedMs(sent) - kept.getLong("waitedMs") + 3;
        assertTrue(kept.getLong("remainingMs") >= leaseMs - sinceReplyMs, kept.encode());
    }

    @Test
    void aWaitingKeepAliveReturnsAtTheNextEvent() {
        // 2.8: replies to KeepAlives carry events and invalidations, and come early if there are any.
        String file = unique("piggybacked");
        write(file, "");
        String session = open();
        watch(file, session, "content-changed");
        CompletableFuture<Answer> blocked = begin("POST", session(session) + "/keepalive", PATIENT);
        write(file, "");
        Answer kept = ContractCell.await(blocked);
        assertEquals(1, besideLeaders(kept.list("events")).size(), kept.text());
    }

    @Test
    void unacknowledgedEventsAreSentAgain() {
        // 2.8: the next KeepAlive acknowledges the events; a client that does not acknowledge loses its session. Here
        // the client names the last event that it has processed, and gets the later ones again. It keeps its session,
        // because it has no copies (docs/adr/0010-session-events-are-replicated.md).
        String file = unique("acknowledged");
        write(file, "");
        String session = open();
        watch(file, session, "content-changed");
        write(file, "");
        List<JsonObject> events = besideLeaders(told(session));
        assertEquals(events, besideLeaders(told(session)));
        keepAlive(session, "{\"ack\":" + events.get(0).getLong("seq") + "}");
        assertEquals(List.of(), typesTold(session));
    }

    @Test
    void afterASessionHasEndedAllItsRequestsFail() {
        // 2.8: after an operation on a handle has failed because the session expired, all later ones fail too. So only
        // the last operations can be lost.
        String file = unique("suffix");
        write(file, "");
        String session = open("", 1_000);
        String handle = handle(file, session, "read", "write", "lock");
        untilEnded(session);
        open();
        for (String request : List.of("PUT files", "GET files", "PUT locks", "DELETE nodes")) {
            assertEquals("410 session-expired", through(handle, request, file).outcome(), request);
        }
        assertEquals(1, stat(file).getLong("contentGeneration"));
    }

    // 2.9 Fail-overs, in the order of the steps of a new master

    @Test
    void aNewLeaderHasANewEpoch() {
        // 2.9, step 1: clients send the epoch, and the master refuses calls of an older one, so that no delayed packet
        // is executed. Here the cell ensures that (docs/adr/0012-where-sessions-differ-from-the-paper.md), and a client
        // can require an epoch in a transaction.
        String file = unique("epoch");
        long old = get("/v1/cell").json().getLong("epoch");
        moveLeader();
        Answer now = get("/v1/cell");
        assertTrue(now.json().getLong("epoch") > old, now.text());
        assertEquals(
                now.header("Lockservice-Epoch"), now.json().getLong("epoch").toString());
        String write = "[{\"op\":\"write\",\"name\":\"/ls/local/" + file + "\",\"content\":\"\"}]";
        String body = "{\"guards\":[{\"epoch\":" + old + "}],\"then\":" + write + "}";
        assertEquals(false, send("POST", "/v1/txn", body).json().getBoolean("succeeded"));
        assertEquals("404 no-such-node", get(node(file)).outcome());
    }

    @Test
    void aNewLeaderKnowsAllSessionsAndLocks() {
        // 2.9, step 3: the new master has the sessions and locks of the old one.
        String lock = unique("survives");
        String session = open();
        JsonObject grant = granted(lock, session, "");
        moveLeader();
        assertEquals(200, get(session(session)).status());
        assertEquals(List.of(session), get(lock(lock)).texts("holders", "session"));
        assertEquals(true, check(grant).getBoolean("valid"));
        assertEquals("409 lock-held", acquire(lock, open(), "").outcome());
    }

    @Test
    void aNewLeaderGivesEverySessionAFullLease() {
        // 2.9, step 3, and 2.8: a fail-over is the third case in which the master extends a lease.
        long leaseMs = 60_000;
        String session = open("", leaseMs);
        until("a part of the lease has passed", () -> remainingMs(session) <= leaseMs - 800);
        long before = remainingMs(session);
        long seen = System.nanoTime();
        moveLeader();
        long now = remainingMs(session);
        long leftOfTheOld = before - elapsedMs(seen);
        assertTrue(now > leftOfTheOld + 400, now + " where " + leftOfTheOld + " would be left");
    }

    @Test
    void aNewLeaderAnswersWaitingKeepAlives() {
        // 2.9, step 4: a new master first answers only KeepAlives.
        String session = open();
        CompletableFuture<Answer> blocked = begin("POST", session(session) + "/keepalive", PATIENT);
        moveLeader();
        assertEquals(200, ContractCell.await(blocked).status());
    }

    @Test
    void everySessionGetsAnEventForANewLeader() {
        // 2.9, step 5: a fail-over event to every session
        List<String> sessions = List.of(open(), open());
        moveLeader();
        for (String session : sessions) {
            until("it is told", () -> !leaderChanges(session).isEmpty());
        }
    }

    @Test
    void aChangeOfLeaderLosesNoEvent() {
        // 2.9, step 5, and 2.5: the fail-over event warns that other events may be lost. Here none are lost
        // (docs/adr/0010-session-events-are-replicated.md).
        String file = unique("not-lost");
        write(file, "");
        String session = open();
        watch(file, session, "content-changed");
        write(file, "");
        moveLeader();
        assertEquals(List.of("content-changed"), typesTold(session));
    }

    @Test
    void aNewLeaderServesWithoutWaitingForAcknowledgements() {
        // 2.9, step 6: a new master waits until every session has acknowledged the fail-over event or has expired. Here
        // only writes wait, and only for sessions that cache (docs/adr/0011-the-leader-tracks-cache-entries.md).
        String silent = open();
        moveLeader();
        write(unique("on"), "");
        assertEquals(1, leaderChanges(silent).size(), "it has not acknowledged yet");
    }

    @Test
    void handlesSurviveAChangeOfLeader() {
        // 2.9, step 8, and 2.3: a new master recreates handles from their sequence number and mode. Here handles are
        // stored (docs/adr/0009-handles-are-replicated.md).
        String file = unique("handle");
        write(file, "content");
        String handle = handle(file, open(), "read");
        moveLeader();
        assertEquals("content", through(handle, "GET files", file).text());
        assertEquals("403 permission-denied", through(handle, "PUT files", file).outcome());
    }

    @Test
    void aClosedHandleStaysClosedUnderANewLeader() {
        // 2.9, step 8: a delayed or duplicated packet does not recreate a closed handle
        // (docs/adr/0009-handles-are-replicated.md).
        String file = unique("handle");
        write(file, "content");
        String session = open();
        String before = handle(file, session, "read");
        String after = handle(file, session, "read");
        close(before);
        moveLeader();
        assertEquals(200, through(after, "GET files", file).status());
        close(after);
        assertEquals("404 not-found", through(before, "GET files", file).outcome());
        assertEquals("404 not-found", through(after, "GET files", file).outcome());
    }

    @Test
    void aNewLeaderDeletesEphemeralFilesThatNobodyHasOpen() {
        // 2.9, step 9: a new master waits, for example a minute, because handles must be recreated first. Here the
        // files are deleted as soon as nobody has them open (docs/adr/0009-handles-are-replicated.md).
        String file = unique("ephemeral");
        String creator = open();
        JsonObject create = new JsonObject().put("create", new JsonObject().put("ephemeral", true));
        handle(file, creator, create);
        String other = open();
        handle(file, other, "read");
        send("DELETE", session(creator), "");
        moveLeader();
        assertEquals(200, get(node(file)).status(), "somebody has it open");
        send("DELETE", session(other), "");
        assertEquals("404 no-such-node", get(node(file)).outcome());
    }

    @Test
    void aChangeOfLeaderKeepsTheQueueOfALock() {
        // 2.9: an application only notices a delay.
        String lock = unique("queue");
        String holder = open();
        granted(lock, holder, PERMANENT);
        String first = open();
        CompletableFuture<Answer> waits = begin("PUT", lock(lock), "{\"waitMs\":60000}", as(first));
        until("one waits", () -> get(lock(lock)).list("waiters").size() == 1);
        String second = open();
        assertEquals(202, acquire(lock, second, "{\"keepPlace\":true}").status());
        moveLeader();
        assertEquals(List.of(first, second), get(lock(lock)).texts("waiters", "session"));
        send("DELETE", lock(lock), "", as(holder));
        assertEquals(200, ContractCell.await(waits).status());
    }

    @Test
    void aChangeOfLeaderDoesNotShortenALockDelay() {
        // 2.4 and 2.9: requests of a failed holder may still be on their way after the fail-over
        // (docs/adr/0008-lock-delays-are-counted-by-the-leader.md).
        String lock = unique("delay");
        String session = open("", 1_000);
        granted(lock, session, "{\"lockDelayMs\":60000}");
        untilEnded(session);
        moveLeader();
        assertEquals("409 lock-delayed", acquire(lock, open(), "").outcome());
    }
}
