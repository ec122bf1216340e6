package io.lockservice.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Grant;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Sequencer;
import io.lockservice.api.codec.MeasuredCall;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.leader.call.CallKey;
import io.lockservice.leader.call.PendingCall;
import io.lockservice.leader.call.PendingCalls;
import io.lockservice.leader.lock.LockWaits;
import io.lockservice.leader.step.Backlog;
import io.lockservice.leader.step.StepBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ParkedWaitsTest {
    private static final long MS = 1_000_000;
    private static final Name LOCK = new Name("/ls/sim/l");
    private static final Grant GRANT = new Grant(
            LOCK.path(), LockMode.EXCLUSIVE, "s", new Sequencer(LOCK.path(), LockMode.EXCLUSIVE, 1, 1, 1), 1, 1, 1);
    private static final Command WITHDRAW = new Command.Withdraw(LOCK, "s", 1);

    private final Host host = new Host();
    private final StateMachine state = new StateMachine("sim", 0);
    private final StepBudget budget = new StepBudget();
    private final PendingCalls pending = new PendingCalls(1, host, budget);
    private boolean askedAgain;
    private final LockWaits waits = new LockWaits(
            state, host, host::propose, (name, session) -> askedAgain, new Backlog(budget), pending, budget);

    @BeforeEach
    void theSessionIsInTheQueue() {
        for (String session : List.of("holder", "s")) {
            apply(ClientCall.of(new Request.OpenSession(session, "", 1_000, Map.of())));
            apply(ClientCall.of(
                    new Request.Acquire(LOCK, LockMode.EXCLUSIVE, 100, false, LockCreation.PERMANENT, ""), session));
        }
    }

    private void apply(ClientCall call) {
        state.apply(new Command.Client(0, new RequestId(2, 1, state.revision() + 1, 1), call));
    }

    @Test
    void anEndedWaitProposesToWithdrawUntilThatIsChosen() {
        park(1, false, 100);
        tick(99);
        assertEquals(List.of(), host.proposed);
        tick(100);
        tick(340);
        assertEquals(List.of(WITHDRAW), host.proposed);
        tick(350);
        assertEquals(List.of(WITHDRAW, WITHDRAW), host.proposed);
        assertEquals(List.of(), host.answers);
        lost();
        assertEquals(List.of("1 Failed"), host.answers);
        tick(10_000);
        assertEquals(2, host.proposed.size());
    }

    @Test
    void aGrantDecidedMeanwhileIsNotLost() {
        park(1, false, 100);
        tick(100);
        granted();
        assertEquals(List.of("1 Granted"), host.answers);
    }

    @Test
    void aCallThatKeepsItsPlaceIsToldThatItIsQueued() {
        park(1, true, 100);
        tick(100);
        assertEquals(List.of("1 Queued"), host.answers);
        assertEquals(List.of(), host.proposed);
        assertFalse(pending.contains(new CallKey(1, 1, 1)));
        granted();
        assertEquals(1, host.answers.size());
    }

    @Test
    void twoCallsForOnePlaceAreAnsweredTogether() {
        park(1, false, 100);
        park(2, false, 200);
        granted();
        assertEquals(List.of("1 Granted", "2 Granted"), host.answers);
        tick(1_000);
        assertEquals(List.of(), host.proposed);
    }

    @Test
    void aCallWhoseWaitEndsLeavesThePlaceToAnotherOfItsSession() {
        park(1, false, 100);
        park(2, false, 200);
        tick(100);
        assertEquals(List.of("1 Failed"), host.answers);
        assertEquals(List.of(), host.proposed);
        tick(200);
        assertEquals(List.of(WITHDRAW), host.proposed);
    }

    @Test
    void retriesOfOneCallGetTheSameGrant() {
        park(1, false, 200, "key");
        park(2, false, 100, "key");
        tick(100);
        assertEquals(List.of(), host.answers, "nobody is refused what a repeat may still get");
        granted();
        assertEquals(List.of("1 Granted", "2 Granted"), host.answers);
    }

    @Test
    void retriesOfOneCallGiveTheirPlaceUpTogether() {
        park(1, false, 100, "key");
        park(2, false, 100, "key");
        tick(100);
        assertEquals(List.of(), host.answers);
        assertEquals(WITHDRAW, host.proposed.get(0));
        lost();
        assertEquals(List.of("1 Failed", "2 Failed"), host.answers);
    }

    @Test
    void retriesOfOneCallAreRefusedTogetherWhileAnotherCallWaitsOn() {
        park(1, false, 50, "key");
        park(2, false, 100, "key");
        park(3, false, 200);
        tick(50);
        assertEquals(List.of(), host.answers);
        tick(100);
        assertEquals(List.of("1 Failed", "2 Failed"), host.answers);
        granted();
        assertEquals("3 Granted", host.answers.get(2));
    }

    private void park(long callId, boolean keepPlace, long endMs) {
        park(callId, keepPlace, endMs, null);
    }

    private void park(long callId, boolean keepPlace, long endMs, @Nullable String key) {
        Request.Acquire acquire =
                new Request.Acquire(LOCK, LockMode.EXCLUSIVE, 100, keepPlace, LockCreation.PERMANENT, "");
        // Retries need not name the same key to forget.
        ClientCall.Idempotency idempotency = key == null ? null : new ClientCall.Idempotency(key, 1, "k" + callId);
        ClientCall call = new ClientCall(acquire, ClientCall.ANONYMOUS, "s", idempotency, null);
        assertTrue(waits.park(new PendingCall(new RequestId(1, 1, callId, 1), MeasuredCall.of(call), endMs * MS)));
    }

    @Test
    void aCallWhoseClientHasGoneGivesItsPlaceUpAtOnce() {
        park(1, false, 100);
        gone(1);
        assertEquals(List.of(WITHDRAW), host.proposed);
    }

    @Test
    void aPlaceThatIsKeptStaysWhenTheClientHasGone() {
        park(1, true, 100);
        gone(1);
        assertEquals(List.of(), host.proposed);
    }

    @Test
    void aPlaceStaysForTheRetryOfACallWhoseConnectionBroke() {
        park(1, false, 100, "key");
        park(2, false, 100, "key");
        gone(1);
        assertEquals(List.of(), host.proposed);
        granted();
        assertTrue(host.answers.contains("2 Granted"));
    }

    @Test
    void aPlaceIsNotGivenUpWhileAnotherCallForItIsInTheLog() {
        park(1, false, 100);
        askedAgain = true;
        gone(1);
        assertEquals(List.of(), host.proposed);
        park(2, false, 200);
        askedAgain = false;
        tick(50);
        assertEquals(List.of(), host.proposed);
        granted();
        assertTrue(host.answers.contains("2 Granted"));
    }

    private void gone(long callId) {
        pending.cancel(new CallKey(1, 1, callId));
    }

    private void tick(long nowMs) {
        waits.tick(nowMs * MS);
    }

    private void granted() {
        waits.granted(GRANT, 1_000);
    }

    private void lost() {
        waits.lost(new Applied.Place(LOCK.path(), "s", 1, Problem.noSuchNode(LOCK)));
    }

    private static final class Host extends SureLeader {
        private final List<String> answers = new ArrayList<>();
        private final List<Command> proposed = new ArrayList<>();

        @Override
        public boolean propose(Command command) {
            proposed.add(command);
            return true;
        }

        @Override
        public void answer(RequestId requestId, Reply reply) {
            answers.add(requestId.callId() + " " + reply.getClass().getSimpleName());
        }
    }
}
