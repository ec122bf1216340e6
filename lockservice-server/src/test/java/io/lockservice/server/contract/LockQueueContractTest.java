package io.lockservice.server.contract;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Waiting;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Section 3 of the contract: waiting for a lock. */
final class LockQueueContractTest extends ContractTest {
    private static final String KEEP = "{\"keepPlace\":true}";
    private static final String PATIENT = "{\"waitMs\":20000}";
    private static final String PATIENT_READER = "{\"mode\":\"shared\",\"waitMs\":20000}";

    private final String lock = unique("queue");
    private final String holder = open("holder", LONG_LEASE_MS);
    private final String first = open();
    private final String second = open();

    /** Requests the lock, and returns once the session is in the queue. */
    private CompletableFuture<Answer> queue(String session, String body) {
        return queue(lock, session, body);
    }

    private static CompletableFuture<Answer> queue(String lock, String session, String body) {
        CompletableFuture<Answer> call = begin("PUT", lock(lock), body, as(session));
        until("the session is in the queue", () -> waiters(lock).contains(session));
        return call;
    }

    private static List<String> waiters(String lock) {
        return get(lock(lock)).texts("waiters", "session");
    }

    private static void released(String lock, String session) {
        assertEquals("{\"released\":true}", release(lock, session).text());
    }

    @Test
    void aRequestWithoutAWaitTriesOnce() {
        // "`waitMs` 0 tries once"; 409 `lock-held`: "`holders` is the list of GET and `waiters` a count"
        granted(lock, holder, "{\"note\":\"why\"}");
        assertEquals(202, acquire(lock, first, KEEP).status());

        Answer refused = acquire(lock, second, "");

        assertEquals("409 lock-held", refused.outcome());
        assertEquals(1, refused.json().getInteger("waiters"));
        assertEquals(List.of(holder), refused.texts("holders", "session"));
        assertEquals(List.of("holder"), refused.texts("holders", "client"));
        assertEquals(List.of("exclusive"), refused.texts("holders", "mode"));
        assertEquals(List.of("why"), refused.texts("holders", "note"));
        assertEquals(List.of(first), waiters(lock), "the refused session is not in the queue");
    }

    @Test
    void waitersAreServedInTheOrderInWhichTheyCame() {
        // "up to 60,000 waits in a fair FIFO queue"
        granted(lock, holder, "");
        CompletableFuture<Answer> firstCall = queue(first, "{\"waitMs\":60000}");
        CompletableFuture<Answer> secondCall = queue(second, PATIENT);
        assertEquals(List.of(first, second), waiters(lock));

        released(lock, holder);
        long token = Waiting.result(firstCall).json().getLong("token");
        assertFalse(secondCall.isDone());
        assertEquals(List.of(second), waiters(lock));
        released(lock, first);
        assertTrue(Waiting.result(secondCall).json().getLong("token") > token);
    }

    @Test
    void aReaderDoesNotOvertakeAWaitingWriter() {
        // "a shared request does not overtake a waiting exclusive one"
        String writer = open();
        granted(lock, holder, "{\"mode\":\"shared\"}");
        CompletableFuture<Answer> write = queue(writer, PATIENT);

        assertEquals(
                "409 lock-held", acquire(lock, open(), "{\"mode\":\"shared\"}").outcome());
        CompletableFuture<Answer> firstRead = queue(first, PATIENT_READER);
        CompletableFuture<Answer> secondRead = queue(second, PATIENT_READER);

        released(lock, holder);
        assertEquals("exclusive", Waiting.result(write).json().getString("mode"));
        assertFalse(firstRead.isDone() || secondRead.isDone());
        released(lock, writer);
        assertEquals(200, Waiting.result(firstRead).status());
        assertEquals(200, Waiting.result(secondRead).status(), "readers are granted together");
        assertEquals(List.of(first, second), get(lock(lock)).texts("holders", "session"));
    }

    @Test
    void whenTheWaitEndsThePlaceIsGivenUp() {
        // "When the wait ends: `409 lock-held`, place given up"
        granted(lock, holder, "");
        long asked = System.nanoTime();

        Answer ended = acquire(lock, first, "{\"waitMs\":200}");

        assertEquals("409 lock-held", ended.outcome());
        assertTrue(System.nanoTime() - asked >= 200_000_000, "the request waited");
        assertEquals(1, ended.list("holders").size());
        assertEquals(0, ended.json().getInteger("waiters"));
        assertEquals(List.of(), waiters(lock));
    }

    @Test
    void theSameRequestContinuesFromAKeptPlace() {
        // "with `"keepPlace":true` it is `202` {"queued":true,"position":n} and the same PUT again goes on from the
        // same place"; "`position` counts from 1"
        granted(lock, holder, "");
        String body = "{\"waitMs\":50,\"keepPlace\":true}";

        Answer queued = acquire(lock, first, body);
        assertEquals("202 {\"queued\":true,\"position\":1}", queued.status() + " " + queued.text());
        assertEquals(2, acquire(lock, second, body).json().getInteger("position"));
        assertEquals(1, acquire(lock, first, body).json().getInteger("position"), "from the same place");
        assertEquals(List.of(first, second), waiters(lock));

        released(lock, holder);
        assertEquals(200, acquire(lock, first, body).status());
        assertEquals(1, acquire(lock, second, body).json().getInteger("position"));
    }

    @Test
    void aChangeOfLeaderKeepsTheOrderAndTheWaits() {
        // "The queue is part of the replicated state: a change of leader keeps the order."
        String third = open();
        granted(lock, holder, "");
        CompletableFuture<Answer> firstCall = queue(first, PATIENT);
        assertEquals(202, acquire(lock, second, KEEP).status());
        CompletableFuture<Answer> thirdCall = queue(third, PATIENT);

        moveLeader();

        assertEquals(List.of(first, second, third), waiters(lock));
        released(lock, holder);
        assertEquals(200, Waiting.result(firstCall).status());
        released(lock, first);
        assertEquals(200, acquire(lock, second, KEEP).status());
        released(lock, second);
        assertEquals(200, Waiting.result(thirdCall).status());
    }

    /** A waiter whose lease has run out in the queue must not get the lock. */
    @Test
    void aGrantIsForASessionThatIsAliveThen() {
        // "A grant is decided when the log entry is applied, and only for a session that is alive then."
        granted(lock, holder, "");
        CompletableFuture<Answer> firstCall = queue(first, PATIENT);
        CompletableFuture<Answer> secondCall = queue(second, PATIENT);

        assertEquals(204, send("DELETE", session(first), "").status());
        assertEquals("410 session-expired", Waiting.result(firstCall).outcome());
        released(lock, holder);

        assertEquals(second, Waiting.result(secondCall).json().getString("session"));
    }

    @Test
    void aWaiterThatLeavesTheQueueGetsAReplyAndNoLock() {
        // DELETE "also withdraws a waiting place"
        granted(lock, holder, "");
        CompletableFuture<Answer> firstCall = queue(first, PATIENT);
        CompletableFuture<Answer> secondCall = queue(second, PATIENT);

        assertEquals("{\"withdrawn\":true}", release(lock, first).text());
        assertEquals("409 lock-held", Waiting.result(firstCall).outcome());
        released(lock, holder);
        assertEquals(200, Waiting.result(secondCall).status());
    }

    @Test
    void aWaitThatWouldCloseACycleIsRefusedAtOnce() {
        // "A wait that would close a cycle of sessions waiting for each other is refused at once: `409 deadlock`"
        // (`cycle`)
        String other = unique("other");
        granted(lock, first, "");
        granted(other, second, "");
        CompletableFuture<Answer> waiting = queue(other, first, PATIENT);

        Answer refused = acquire(lock, second, "{\"waitMs\":60000}");

        assertEquals("409 deadlock", refused.outcome());
        assertEquals(List.of(second, first), refused.texts("cycle", "session"));
        assertEquals(List.of(printed(lock), printed(other)), refused.texts("cycle", "name"));
        assertEquals(List.of(), waiters(lock));
        assertEquals("409 lock-held", acquire(lock, second, "").outcome(), "without a wait there is no cycle");
        released(other, second);
        assertEquals(200, Waiting.result(waiting).status());
    }

    @Test
    void anExclusiveLockHasOneHolderHoweverManyAsk() {
        List<CompletableFuture<Answer>> calls = Stream.generate(ContractTest::open)
                .limit(6)
                .map(session -> begin("PUT", lock(lock), "", as(session)))
                .toList();
        List<String> outcomes = calls.stream()
                .map(Waiting::result)
                .map(Answer::outcome)
                .sorted()
                .toList();
        assertEquals(
                List.of("200", "409 lock-held", "409 lock-held", "409 lock-held", "409 lock-held", "409 lock-held"),
                outcomes);
        assertEquals(List.of(), waiters(lock));
    }
}
