package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Grant;
import io.lockservice.api.LockMode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Sequencer;
import io.lockservice.process.Waiting;
import io.lockservice.server.ScriptedReplica;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The lease of a lock in one request runs while the leader's answer travels to the replica. */
final class LeaseTravelTimeTest extends ResourceTest {
    private static final String NAME = "/ls/paris/job";
    private static final long LEASE_MS = 600_000;
    private static final long TRAVEL_MS = 50;

    @Test
    void theReplyLeavesOutTheTimeThatTheAnswerTook() throws IOException {
        replica.keepSilent();
        try (Wire wire = server.connect()) {
            byte[] body = ("{\"leaseMs\":" + LEASE_MS + "}").getBytes(StandardCharsets.UTF_8);
            wire.send(Wire.request("PUT", "/v1/locks" + NAME, body, "Lockservice-Timeout-Ms: 60000"));
            answer(next(Request.OpenSession.class), new Reply.SessionOpened("s1", "", LEASE_MS, LEASE_MS));
            Sequencer sequencer = new Sequencer(NAME, LockMode.EXCLUSIVE, 9, 8, 77);
            Grant grant = new Grant(NAME, LockMode.EXCLUSIVE, "s1", sequencer, 77, 8, 9);
            ScriptedReplica.Asked acquire = next(Request.Acquire.class);
            // A slow machine lets the wait send keep-alives of its own. They end with the grant.
            server.onLoop(() -> {
                replica.forget();
                answer(acquire, new Reply.Granted(grant, LEASE_MS));
            });

            ScriptedReplica.Asked renewal = next(Request.KeepAlive.class);
            long askedNanos = System.nanoTime();
            Waiting.until("the answer has travelled", () -> System.nanoTime() - askedNanos > TRAVEL_MS * 1_000_000);
            answer(renewal, new Reply.KeptAlive(LEASE_MS, LEASE_MS, List.of(), 0));

            Wire.Response reply = wire.read(true);
            assertEquals(200, reply.status(), reply.text());
            assertTrue(reply.json().getLong("leaseRemainingMs") <= LEASE_MS - TRAVEL_MS, reply.text());
        }
    }

    private ScriptedReplica.Asked next(Class<? extends Request> type) {
        ScriptedReplica.Asked asked = replica.next();
        assertInstanceOf(type, asked.call().request());
        return asked;
    }

    private static void answer(ScriptedReplica.Asked asked, Reply reply) {
        asked.answer().accept(ScriptedReplica.answer(reply));
    }
}
