package io.lockservice.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.repeat.RequestId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeepAlivesTest {
    private static final long MS = 1_000_000;

    private final Host host = new Host();
    private final Leases leases = new Leases();
    private final StateMachine state = new StateMachine("test", 1_000);
    private final KeepAlives keepAlives =
            new KeepAlives(host, leases, state, new Acknowledgements(host::propose, state));

    @BeforeEach
    void open() {
        leases.open("s", 1_000, 0);
        keepAlives.told("s", 1_000, 0);
    }

    @Test
    void aKeepAliveIsAnsweredShortlyBeforeHalfOfTheLeaseAndRenewsIt() {
        arrives(1, 60_000, 100);
        release(437);
        assertEquals(List.of(), host.answers);
        release(438);
        assertEquals(List.of("1 KeptAlive"), host.answers);
        assertEquals(1_000, leases.remainingMs("s", 438 * MS));
    }

    @Test
    void aNewLeaderAnswersTheFirstKeepAliveAtOnce() {
        leases.open("t", 1_000, 0);
        keepAlives.arrived(
                new RequestId(1, 1, 1, 1), ClientCall.ANONYMOUS, new Request.KeepAlive("t", 60_000, 0), 60_000, 0);
        assertEquals(List.of("1 KeptAlive"), host.answers);
    }

    @Test
    void aKeepAliveWithoutAWaitTimeIsAnsweredAtOnce() {
        arrives(1, 0, 0);
        assertEquals(List.of("1 KeptAlive"), host.answers);
    }

    @Test
    void aKeepAliveOfAnEndingSessionWaitsForTheEnd() {
        leases.takeExpired(1_000 * MS, 10);
        arrives(1, 60_000, 1_001);
        release(60_000);
        assertEquals(List.of(), host.answers);
        keepAlives.ended("s");
        assertEquals(List.of("1 Failed"), host.answers);
    }

    @Test
    void aWaitingKeepAliveOfAnEndingSessionWaitsForTheEnd() {
        arrives(1, 60_000, 0);
        List<CallKey> due = keepAlives.takeDue(500 * MS);
        leases.takeExpired(1_000 * MS, 10);
        due.forEach(key -> keepAlives.release(key, 1_001 * MS));
        assertEquals(List.of(), host.answers);
        keepAlives.ended("s");
        assertEquals(List.of("1 Failed"), host.answers);
    }

    @Test
    void aKeepAliveWhoseClientDisconnectedRenewsNothing() {
        arrives(1, 60_000, 0);
        keepAlives.gone(new CallKey(1, 1, 1));
        release(500);
        assertEquals(List.of(), host.answers);
        assertEquals(0, leases.remainingMs("s", 1_000 * MS));
    }

    @Test
    void theEndOfASessionEndsItsKeepAlivesAndNoOthers() {
        leases.open("t", 1_000, 0);
        keepAlives.told("t", 1_000, 0);
        arrives(1, 60_000, 0);
        arrives(2, 60_000, 0);
        keepAlives.arrived(
                new RequestId(1, 1, 3, 1), ClientCall.ANONYMOUS, new Request.KeepAlive("t", 60_000, 0), 60_000, 0);
        keepAlives.ended("s");
        assertEquals(List.of("1 Failed", "2 Failed"), host.answers);
        assertTrue(keepAlives.isParked(new CallKey(1, 1, 3)));
    }

    @Test
    void theAnswerSaysHowLongTheKeepAliveHasWaited() {
        arrives(1, 300, 100);
        release(400);
        assertEquals(List.of(new Reply.KeptAlive(1_000, 1_000, List.of(), 300)), host.replies);
    }

    @Test
    void manyWaitsThatEndTogetherAreAnsweredInSeveralSteps() {
        for (int call = 0; call <= Backlog.AT_ONCE; call++) {
            String session = "session-" + call;
            leases.open(session, 1_000, 0);
            keepAlives.told(session, 1_000, 0);
            keepAlives.arrived(
                    new RequestId(1, 1, call, 0), ClientCall.ANONYMOUS, new Request.KeepAlive(session, 300, 0), 300, 0);
        }
        release(300);
        assertEquals(Backlog.AT_ONCE, host.answers.size());
        assertEquals(0, keepAlives.restNanos(300 * MS));
        release(310);
        assertEquals(Backlog.AT_ONCE + 1, host.answers.size());
    }

    private void arrives(long callId, long waitMs, long nowMs) {
        keepAlives.arrived(
                new RequestId(1, 1, callId, 1),
                ClientCall.ANONYMOUS,
                new Request.KeepAlive("s", waitMs, 0),
                waitMs,
                nowMs * MS);
    }

    private void release(long nowMs) {
        keepAlives.takeDue(nowMs * MS).forEach(key -> keepAlives.release(key, nowMs * MS));
    }

    private static final class Host extends SureLeader {
        private final List<String> answers = new ArrayList<>();
        private final List<Reply> replies = new ArrayList<>();

        @Override
        public void answer(RequestId requestId, Reply reply) {
            answers.add(requestId.callId() + " " + reply.getClass().getSimpleName());
            replies.add(reply);
        }
    }
}
