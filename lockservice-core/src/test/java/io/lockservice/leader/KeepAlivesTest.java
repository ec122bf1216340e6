package io.lockservice.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.codec.MeasuredCall;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.leader.call.CallKey;
import io.lockservice.leader.call.PendingCall;
import io.lockservice.leader.call.PendingCalls;
import io.lockservice.leader.session.Acknowledgements;
import io.lockservice.leader.session.KeepAlives;
import io.lockservice.leader.session.Leases;
import io.lockservice.leader.step.ReadIndex;
import io.lockservice.leader.step.StepBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeepAlivesTest {
    private static final long MS = 1_000_000;

    private final Host host = new Host();
    private final Leases leases = new Leases();
    private final StateMachine state = new StateMachine("test", 1_000);
    private final StepBudget budget = new StepBudget();
    private final PendingCalls pending = new PendingCalls(1, host, budget);
    private final KeepAlives keepAlives = new KeepAlives(
            host,
            leases,
            state,
            new Acknowledgements(host::propose, state),
            new ReadIndex(host, budget),
            pending,
            budget);

    @BeforeEach
    void open() {
        open("s");
    }

    private void open(String session) {
        ClientCall call = ClientCall.of(new Request.OpenSession(session, "", 1_000, Map.of()));
        state.apply(new Command.Client(0, new RequestId(2, 1, state.revision() + 1, 1), call));
        leases.open(session, 1_000, 0);
        keepAlives.told(session, 1_000, 0);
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
    void aWaitingKeepAliveIsNotAnsweredWithoutTheLeadersLease() {
        arrives(1, 60_000, 100);
        host.hasLease = false;
        release(438);
        assertEquals(List.of(), host.answers);
    }

    @Test
    void aNewLeaderAnswersTheFirstKeepAliveAtOnce() {
        keepAlives.ended("s");
        arrives(1, 60_000, 0);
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

        leases.takeExpired(1_000 * MS, 10);
        release(1_001);
        assertEquals(List.of(), host.answers);
        keepAlives.ended("s");
        assertEquals(List.of("1 Failed"), host.answers);
    }

    @Test
    void aKeepAliveWhoseClientDisconnectedRenewsNothing() {
        arrives(1, 60_000, 0);
        pending.cancel(new CallKey(1, 1, 1));
        release(500);
        assertEquals(List.of(), host.answers);
        assertEquals(0, leases.remainingMs("s", 1_000 * MS));
    }

    @Test
    void theEndOfASessionEndsItsKeepAlivesAndNoOthers() {
        open("t");
        arrives(1, 60_000, 0);
        arrives(2, 60_000, 0);
        arrives("t", 3, 60_000, 0);
        keepAlives.ended("s");
        assertEquals(List.of("1 Failed", "2 Failed"), host.answers);
        assertTrue(pending.contains(new CallKey(1, 1, 3)));
    }

    @Test
    void theAnswerSaysHowLongTheKeepAliveHasWaited() {
        arrives(1, 300, 100);
        release(400);
        assertEquals(List.of(new Reply.KeptAlive(1_000, 1_000, List.of(), 300)), host.replies);
    }

    @Test
    void manyWaitsThatEndTogetherAreAnsweredInSeveralSteps() {
        for (int call = 0; call <= LeadingAlone.CALLS_IN_A_STEP; call++) {
            String session = "session-" + call;
            open(session);
            arrives(session, call, 300, 0);
        }
        release(300);
        assertEquals(LeadingAlone.CALLS_IN_A_STEP, host.answers.size());
        assertEquals(0, keepAlives.nanosUntilDue(300 * MS));
        release(310);
        assertEquals(LeadingAlone.CALLS_IN_A_STEP + 1, host.answers.size());
    }

    private void arrives(long callId, long waitMs, long nowMs) {
        arrives("s", callId, waitMs, nowMs);
    }

    private void arrives(String session, long callId, long waitMs, long nowMs) {
        ClientCall call = ClientCall.of(new Request.KeepAlive(session, waitMs, 0));
        keepAlives.arrived(
                new PendingCall(new RequestId(1, 1, callId, 1), MeasuredCall.of(call), (nowMs + waitMs) * MS),
                nowMs * MS);
    }

    private void release(long nowMs) {
        budget.nextStep();
        keepAlives.tick(nowMs * MS);
    }

    private static final class Host extends SureLeader {
        private final List<String> answers = new ArrayList<>();
        private final List<Reply> replies = new ArrayList<>();
        private boolean hasLease = true;

        @Override
        public boolean hasLease() {
            return hasLease;
        }

        @Override
        public void confirm() {}

        @Override
        public void answer(RequestId requestId, Reply reply) {
            answers.add(requestId.callId() + " " + reply.getClass().getSimpleName());
            replies.add(reply);
        }
    }
}
