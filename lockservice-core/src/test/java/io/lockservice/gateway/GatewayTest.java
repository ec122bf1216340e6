package io.lockservice.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.HandleId;
import io.lockservice.api.HandleMode;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.codec.MeasuredCall;
import io.lockservice.cell.repeat.RequestId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class GatewayTest {
    private static final int SELF = 1;
    private static final long INCARNATION = 7;
    private static final long WINDOW_BYTES = 1 << 20;
    private static final long MS = 1_000_000;
    private static final Request READ = new Request.GetStat(new Name("/ls/sim/f"), false);
    private static final Request WRITE = new Request.DeleteNode(new Name("/ls/sim/f"), false, Condition.NONE);

    private static final Gateway.Leadership BY_TWO = new Gateway.Leadership(2, 1);
    private static final Reply DONE = new Reply.Done();

    private final Host host = new Host();
    private final Gateway gateway = new Gateway(SELF, INCARNATION, 3, WINDOW_BYTES, host, host);

    @Test
    void aCallIsSentToTheLeaderAndRetriedWithTheSameRequestId() {
        host.leader = 2;
        call(1, WRITE, 5_000, 0);
        processDueCalls(0, 299);
        assertEquals(List.of("2<-1/1"), host.brought());
        processDueCalls(300, 800);
        assertEquals(List.of("2<-1/1", "2<-1/1"), host.brought());
        assertTrue(host.responses.isEmpty());
    }

    /** A restarted process may know less than earlier ones did, because it starts from an older checkpoint. */
    @Test
    void everyProcessOfAReplicaTakesAnotherNumber() {
        Set<Long> taken = new HashSet<>();
        for (long process = 92_671; process < 92_681; process++) {
            for (long known = 100_002; known < 100_012; known++) {
                long number = Gateway.incarnationAbove(known, process);
                assertTrue(number > known);
                taken.add(number);
            }
        }
        assertEquals(10, taken.size());
        assertEquals(1_790_000_001, Gateway.incarnationAbove(1_790_000_000, 1_790_000_001));
    }

    @Test
    void aKeepAliveIsRarelyRetriedWhileItWaits() {
        host.leader = 2;
        call(1, new Request.KeepAlive("s", 3_000, 0), 5_000, 0);
        processDueCalls(0, 3_000);
        assertEquals(2, host.brought().size());
    }

    @Test
    void aNewLeaderGetsWritesAtOnceAndManyKeepAlivesInSeveralSteps() {
        int sessions = 2 * Gateway.MAX_DUE_CALLS_PER_STEP;
        Gateway large = new Gateway(SELF, INCARNATION, sessions, WINDOW_BYTES, host, host);
        for (int id = 1; id <= sessions; id++) {
            large.acceptCall(id, ClientCall.of(new Request.KeepAlive("s" + id, 0, 0)), 5_000, 0, 0);
        }
        large.acceptCall(sessions + 1, ClientCall.of(WRITE), 5_000, 0, 0);

        host.leader = 2;
        large.processDueCalls(MS);
        assertEquals("2<-2001/2001", host.brought().get(0));
        assertEquals(1 + Gateway.MAX_DUE_CALLS_PER_STEP, host.brought().size());
        assertEquals(0, large.nanosUntilDue(MS));
        large.processDueCalls(2 * MS);
        assertEquals(1 + sessions, Set.copyOf(host.brought()).size());
    }

    @Test
    void answeredCallsAreForgottenBeforeTheyAreDue() {
        host.leader = 2;
        int answered = 10;
        for (int id = 1; id <= answered; id++) {
            call(id, WRITE, 5_000, 0);
            answer(id);
        }
        call(answered + 1, WRITE, 5_000, 100);

        gateway.processDueCalls(100 * MS);

        assertEquals(300 * MS, gateway.nanosUntilDue(100 * MS));
        processDueCalls(101, 400);
        assertEquals(answered + 2, host.brought().size(), "the open call is still retried");
    }

    @Test
    void retriesBecomeRarerButNeverEnd() {
        host.leader = 2;
        call(1, WRITE, 60_000, 0);
        processDueCalls(0, 59_900);
        int repeats = host.brought().size();
        assertTrue(repeats > 25 && repeats < 35, "brought " + repeats + " times in a minute");
    }

    @Test
    void aCallThatArrivesWithoutALeaderIsSentToTheNextOne() {
        call(1, WRITE, 5_000, 0);
        processDueCalls(0, 500);
        assertEquals(List.of(), host.brought());
        host.leader = 3;
        gateway.processDueCalls(501 * MS);
        assertEquals(List.of("3<-1/1"), host.brought());
    }

    @Test
    void aWriteThatManyLaterOnesOvertakeIsRetriedAtOnce() {
        host.leader = 2;
        call(1, WRITE, 60_000, 0);
        for (int i = 0; i <= Gateway.RESEND_AFTER_WRITES; i++) {
            call(2 + i, WRITE, 5_000, 0);
            answer(2 + i);
        }
        assertEquals(2, host.brought().stream().filter("2<-1/1"::equals).count());
    }

    @Test
    void aRenumberedCallIsSentUnderTheNewNumberAndAnsweredUnderTheOldOne() {
        host.leader = 2;
        call(7, WRITE, 5_000, 0);
        gateway.renumber(INCARNATION, 7, new Gateway.Leadership(3, 1), 0);
        gateway.processDueCalls(0);
        assertEquals(List.of("2<-7/7"), host.brought(), "only the leader that was asked last may say so");
        gateway.renumber(INCARNATION, 7, BY_TWO, 0);
        gateway.processDueCalls(0);
        assertEquals(List.of("2<-7/7", "2<-8/8"), host.brought());
        call(8, WRITE, 5_000, 0);
        assertEquals("2<-9/8", host.brought().get(2), "numbers are never used twice");
        List<Long> answered = new ArrayList<>();
        gateway.onAnswer(INCARNATION, 7, BY_TWO, DONE, answered::add);
        gateway.onAnswer(INCARNATION, 8, BY_TWO, DONE, answered::add);
        gateway.onAnswer(INCARNATION, 9, BY_TWO, DONE, answered::add);
        assertEquals(List.of(7L, 8L), answered);
    }

    @Test
    void openCallsAreSentToANewLeaderAtOnce() {
        host.leader = 2;
        call(1, WRITE, 5_000, 0);
        call(2, READ, 5_000, 0);
        gateway.processDueCalls(0);
        host.leader = 3;
        gateway.processDueCalls(1 * MS);
        assertEquals(List.of("2<-1/1", "2<-2/1", "3<-1/1", "3<-2/1"), host.brought());
    }

    @Test
    void openCallsAreHandledAgainWhenThisReplicaLeadsAgain() {
        host.leader = SELF;
        call(1, WRITE, 5_000, 0);
        gateway.processDueCalls(0);
        gateway.forgetOwnLeadership();
        gateway.processDueCalls(1 * MS);
        assertEquals(List.of("1<-1/1", "1<-1/1"), host.brought());
    }

    @Test
    void openCallsAreSentAgainInTheNextTermOfTheSameLeader() {
        host.leader = 2;
        call(1, WRITE, 5_000, 0);
        host.sequence = 2;
        gateway.processDueCalls(1 * MS);
        assertEquals(List.of("2<-1/1", "2<-1/1"), host.brought());
        assertEquals(List.of(1L, 2L), host.sequences);
    }

    @Test
    void aCallThatReachedAnOutdatedTermIsSentToTheCurrentOne() {
        host.leader = 2;
        call(1, WRITE, 5_000, 0);
        gateway.onOutdatedTerm(INCARNATION - 1, 2, 7);
        gateway.onOutdatedTerm(INCARNATION, 3, 7);
        gateway.onOutdatedTerm(INCARNATION, 2, 1);
        gateway.processDueCalls(1 * MS);
        assertEquals(List.of(1L), host.sequences);
        gateway.onOutdatedTerm(INCARNATION, 2, 7);
        gateway.onOutdatedTerm(INCARNATION, 2, 7);
        gateway.processDueCalls(2 * MS);
        host.sequence = 7;
        gateway.processDueCalls(3 * MS);
        assertEquals(List.of(1L, 7L), host.sequences);
    }

    @Test
    void callsHandledByThisReplicaAreNotResentEarly() {
        host.leader = SELF;
        call(1, WRITE, 5_000, 0);
        processDueCalls(0, 1_999);
        assertEquals(1, host.brought().size());
        processDueCalls(2_000, 2_000);
        assertEquals(2, host.brought().size());
    }

    @Test
    void aCallEndsWhenItsClientDisconnects() {
        host.leader = 2;
        call(1, keepAlive(), 5_000, 0);
        call(2, WRITE, 5_000, 0);
        gateway.abandonCall(1);
        gateway.abandonCall(2);
        gateway.abandonCall(3);
        assertEquals(List.of("2<-1", "2<-2"), host.gone);
        processDueCalls(0, 400);
        assertEquals(List.of("2<-1/2", "2<-2/2"), host.brought(), "nothing is brought again");
    }

    @Test
    void aCallWhoseClientDisconnectsBeforeThereIsALeaderIsNeverExecuted() {
        call(1, WRITE, 5_000, 0);
        gateway.abandonCall(1);
        host.leader = 2;
        processDueCalls(0, 400);
        assertEquals(List.of(), host.brought());
    }

    @Test
    void theLeaderIsToldOfACallThatTimedOut() {
        host.leader = 2;
        call(1, WRITE, 1_000, 0);
        processDueCalls(0, 1_000);
        assertEquals(List.of("2<-1"), host.gone);
    }

    /** The replica was stopped, and the request may have waited in its socket for that long. */
    @Test
    void aCallThatIsReadAfterItsDeadlineIsNotExecuted() {
        host.leader = 2;
        gateway.acceptCall(1, ClientCall.of(WRITE), 1_000, 0, 1_000 * MS);
        assertEquals(ProblemCode.OVERLOADED, host.problem(1));
        assertEquals(List.of(), host.brought());
        gateway.acceptCall(2, ClientCall.of(WRITE), 1_000, 0, 999 * MS);
        gateway.processDueCalls(1_000 * MS);
        assertEquals(ProblemCode.TIMED_OUT, host.problem(2), "its time is not longer for that");
    }

    @Test
    void anOvertakenCallIsNotRetriedAfterItsDeadline() {
        host.leader = 2;
        call(1, WRITE, 1_000, 0);
        for (int i = 0; i <= Gateway.RESEND_AFTER_WRITES; i++) {
            call(2 + i, WRITE, 5_000, 1_000);
            answer(2 + i);
        }
        assertEquals(1, host.brought().stream().filter("2<-1/1"::equals).count());
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "OVERLOADED",
                "STORAGE_FULL",
                "CONTENT_TOO_LARGE",
                "QUOTA_EXCEEDED",
                "CHANGE_IN_PROGRESS",
                "QUORUM_AT_RISK",
                "REPLICA_UNAVAILABLE",
                "REPLICA_TOO_OLD"
            })
    void aRefusalCountsOnlyIfTheCallWasNotSentToAnotherLeaderSince(ProblemCode code) {
        List<String> given = new ArrayList<>();
        Reply refusal = new Reply.Failed(new Problem(code, "nothing was done"));
        host.leader = 2;
        call(1, WRITE, 5_000, 0);
        call(2, WRITE, 5_000, 0);
        gateway.onAnswer(INCARNATION, 1, BY_TWO, refusal, id -> given.add("asked nobody else"));
        host.leader = 3;
        gateway.processDueCalls(1 * MS);
        gateway.onAnswer(INCARNATION, 2, BY_TWO, refusal, id -> given.add("another may do it"));
        gateway.onAnswer(INCARNATION, 2, BY_TWO, DONE, id -> given.add("it was done"));
        assertEquals(List.of("asked nobody else", "it was done"), given);
    }

    @Test
    void aWriteThatWasSentIsNotRefusedBecauseTheLeaderNowRunsAnOlderVersion() {
        List<Long> answered = new ArrayList<>();
        host.leader = 2;
        call(1, WRITE, 5_000, 0);
        host.tooOld = new Problem(ProblemCode.REPLICA_TOO_OLD, "nothing was done");
        gateway.processDueCalls(1_000 * MS);
        call(2, WRITE, 5_000, 1_000);

        gateway.onAnswer(INCARNATION, 1, BY_TWO, DONE, answered::add);
        gateway.onAnswer(INCARNATION, 2, BY_TWO, DONE, answered::add);
        assertEquals(List.of(1L), answered, "only the call that was never sent is refused");
    }

    @Test
    void laterCallsReportWhichCallsWereAnswered() {
        host.leader = 2;
        call(1, WRITE, 5_000, 0);
        call(2, WRITE, 5_000, 0);
        answer(1);
        call(3, WRITE, 5_000, 0);
        answer(2);
        answer(3);
        call(4, WRITE, 5_000, 0);
        assertEquals(List.of("2<-1/1", "2<-2/1", "2<-3/2", "2<-4/4"), host.brought());
    }

    @Test
    void anOpenReadDoesNotCountAsAnUnansweredWrite() {
        host.leader = 2;
        call(1, READ, 5_000, 0);
        call(2, WRITE, 5_000, 0);
        assertEquals(List.of("2<-1/2", "2<-2/2"), host.brought());
    }

    @Test
    void anAnswerThatComesTwiceOrToAnEarlierProcessIsDropped() {
        host.leader = 2;
        call(1, WRITE, 5_000, 0);
        List<String> given = new ArrayList<>();
        gateway.onAnswer(INCARNATION - 1, 1, BY_TWO, DONE, id -> given.add("earlier process"));
        gateway.onAnswer(INCARNATION, 1, BY_TWO, DONE, id -> given.add("first"));
        gateway.onAnswer(INCARNATION, 1, BY_TWO, DONE, id -> given.add("second"));
        assertEquals(List.of("first"), given);
    }

    @Test
    void aCallThatTimedOutIsAnsweredAndNotResent() {
        host.leader = 2;
        call(1, WRITE, 1_000, 0);
        processDueCalls(0, 1_000);
        assertEquals(ProblemCode.TIMED_OUT, host.problem(1));
        int brought = host.brought().size();
        processDueCalls(1_001, 5_000);
        assertEquals(brought, host.brought().size());
    }

    /** After a forced removal the cell may be unable to answer. */
    @Test
    void aTimeoutSaysNothingWasDoneOnlyIfTheCallWasNeverSent() {
        call(1, READ, 1_000, 0);
        call(2, new Request.RemoveReplica(3, true), 1_000, 0);
        processDueCalls(0, 1_000);
        assertTrue(host.detail(1).contains("nothing was changed"), host.detail(1));
        assertTrue(host.detail(2).contains("nothing was changed"), "nobody was asked: " + host.detail(2));
        host.leader = 2;
        call(3, new Request.RemoveReplica(3, true), 1_000, 1_001);
        call(4, WRITE, 1_000, 1_001);
        processDueCalls(1_001, 2_001);
        assertTrue(host.detail(3).contains("the cell may have been changed"), host.detail(3));
        assertTrue(host.detail(4).contains("the write may have been done"), host.detail(4));
    }

    @Test
    void theDeadlineOfALockRequestCountsAfterItsWaitTime() {
        host.leader = 2;
        Request acquire = new Request.Acquire(
                new Name("/ls/sim/l"), LockMode.EXCLUSIVE, 10_000, false, LockCreation.PERMANENT, "");
        call(1, acquire, 1_000, 0);
        processDueCalls(0, 10_900);
        assertTrue(host.responses.isEmpty());
        assertEquals(List.of(10_000L, 9_700L), host.waitLeftMs.subList(0, 2));
        processDueCalls(10_901, 11_000);
        assertEquals(ProblemCode.TIMED_OUT, host.problem(1));
    }

    @Test
    void keepAlivesHaveRoomHoweverManyOtherCallsAreOpen() {
        host.leader = 2;
        for (int call = 1; call <= 4; call++) {
            call(call, WRITE, 5_000, 0);
        }
        assertEquals(ProblemCode.OVERLOADED, host.problem(4));
        call(5, keepAlive(), 5_000, 0);
        assertEquals("2<-5/1", host.brought().get(3));
    }

    @Test
    void otherCallsHaveRoomHoweverManyKeepAlivesAreOpen() {
        host.leader = 2;
        for (int call = 1; call <= 4; call++) {
            call(call, keepAlive(), 5_000, 0);
        }
        assertEquals(ProblemCode.OVERLOADED, host.problem(4));
        call(5, WRITE, 5_000, 0);
        assertEquals("2<-5/5", host.brought().get(3));
    }

    @Test
    void thereIsRoomAgainOnceCallsAreAnswered() {
        host.leader = 2;
        for (int call = 1; call <= 10; call++) {
            call(call, WRITE, 5_000, 0);
            answer(call);
        }
        call(11, keepAlive(), 5_000, 0);
        answer(11);
        call(12, WRITE, 5_000, 0);
        assertTrue(host.responses.isEmpty());
    }

    @Test
    void theTotalSizeOfOpenCallsIsBounded() {
        host.leader = 2;
        Content third = new Content(new byte[(int) OpenCallLimiter.MAX_OPEN_BYTES / 3]);
        Request write = new Request.WriteFile(new Name("/ls/sim/f"), third, Condition.NONE, false, false);
        call(1, write, 5_000, 0);
        answer(1);
        call(2, write, 5_000, 0);
        call(3, write, 5_000, 0);
        assertTrue(host.responses.isEmpty());
        call(4, write, 5_000, 0);
        assertEquals(ProblemCode.OVERLOADED, host.problem(4));
    }

    @Test
    void aSmallHeapAllowsFewerOpenCalls() {
        host.leader = 2;
        gateway.limitOpenCallBytes(1_000);
        Request write = new Request.Register(new Name("/ls/sim/services/a/1"), new Content(new byte[600]));
        call(1, write, 5_000, 0);
        call(2, write, 5_000, 0);
        assertEquals(ProblemCode.OVERLOADED, host.problem(2));
        answer(1);
        call(3, write, 5_000, 0);
        assertEquals(2, host.brought().size());
    }

    @Test
    void theContentInBothBranchesOfATransactionCountsTowardsTheBound() {
        Request write =
                new Request.WriteFile(new Name("/ls/sim/f"), new Content(new byte[300]), Condition.NONE, false, false);
        assertOnlyOneFitsIntoAThousandBytes(new Request.Transaction(List.of(), List.of(write), List.of(write)));
    }

    @Test
    void theContentOfAFileThatAHandleCreatesCountsTowardsTheBound() {
        Request.OpenHandle.Creation file =
                new Request.OpenHandle.Creation(false, NodeKind.FILE, false, new Content(new byte[600]));
        assertOnlyOneFitsIntoAThousandBytes(new Request.OpenHandle(
                new HandleId("s", "h"), new Name("/ls/sim/f"), List.of(HandleMode.READ), List.of(), file, 0));
    }

    private void assertOnlyOneFitsIntoAThousandBytes(Request request) {
        host.leader = 2;
        gateway.limitOpenCallBytes(1_000);
        call(1, request, 5_000, 0);
        assertTrue(host.responses.isEmpty());
        call(2, request, 5_000, 0);
        assertEquals(ProblemCode.OVERLOADED, host.problem(2));
        answer(1);
        call(3, request, 5_000, 0);
        assertEquals(2, host.brought().size(), "the answer frees the bytes");
    }

    @Test
    void onePrincipalLeavesRoomForOthersAndCanStillGiveBack() {
        host.leader = 2;
        Gateway shared = new Gateway(SELF, INCARNATION, 90, WINDOW_BYTES, host, host);
        for (int id = 1; id <= 100; id++) {
            shared.acceptCall(id, by("b", READ), 5_000, 0, 0);
        }
        assertEquals(80, host.brought().size());
        shared.acceptCall(101, by("a", READ), 5_000, 0, 0);
        shared.acceptCall(102, by("b", WRITE), 5_000, 0, 0);
        assertEquals(82, host.brought().size());
    }

    @Test
    void operatorsGetInWhenOthersHaveTakenAllCalls() {
        host.leader = 2;
        Gateway shared = new Gateway(SELF, INCARNATION, 16, WINDOW_BYTES, host, host);
        for (int id = 1; id <= 17; id++) {
            shared.acceptCall(id, by("team-" + id, READ), 5_000, 0, 0);
        }
        shared.acceptCall(18, by(ClientCall.operator("o"), READ), 5_000, 0, 0);
        assertEquals(Set.of(17L), host.responses.keySet());
    }

    @Test
    void aKeepAliveThatCannotWaitStillRenewsItsLease() {
        host.leader = 2;
        Gateway shared = new Gateway(SELF, INCARNATION, 8, WINDOW_BYTES, host, host);
        for (int id = 1; id <= 9; id++) {
            shared.acceptCall(id, ClientCall.of(new Request.KeepAlive("s" + id, 1_000, 0)), 5_000, 0, 0);
        }
        assertEquals(List.of(1_000L, 0L), host.waitLeftMs.subList(7, 9));
        assertTrue(host.responses.isEmpty());
    }

    @Test
    void largeWritesTakeTurnsAndSmallOnesPassThem() {
        host.leader = 2;
        Gateway shared = withFullWindow();
        shared.acceptCall(5, by("a", large(WINDOW_BYTES / 2)), 5_000, 0, 0);
        shared.acceptCall(6, by("b", WRITE), 5_000, 0, 0);
        assertEquals(List.of("2<-1/1", "2<-6/1"), host.brought());

        List<Long> answered = new ArrayList<>();
        shared.onAnswer(INCARNATION, 1, BY_TWO, DONE, answered::add);
        shared.processDueCalls(0);
        shared.onAnswer(INCARNATION, 7, BY_TWO, DONE, answered::add);
        assertEquals(List.of(1L, 5L), answered);
    }

    @Test
    void aSmallWriteDoesNotPassALargeOneOfItsOwnLine() {
        host.leader = 2;
        Gateway shared = withFullWindow();
        List.of(2L, 3L, 4L).forEach(shared::abandonCall);
        shared.acceptCall(5, ClientCall.of(large(WINDOW_BYTES / 2)), 7, 5_000, 0, 0);
        shared.acceptCall(6, ClientCall.of(WRITE, "session"), 7, 5_000, 0, 0);
        shared.acceptCall(7, ClientCall.of(WRITE), 8, 5_000, 0, 0);
        assertEquals(List.of("2<-1/1", "2<-7/1"), host.brought());

        List<Long> answered = new ArrayList<>();
        shared.onAnswer(INCARNATION, 1, BY_TWO, DONE, answered::add);
        shared.processDueCalls(0);
        shared.acceptCall(10, ClientCall.of(WRITE), 7, 5_000, 0, 0);
        List.of(8L, 9L, 10L).forEach(number -> shared.onAnswer(INCARNATION, number, BY_TWO, DONE, answered::add));
        assertEquals(List.of(1L, 5L, 6L, 10L), answered);
    }

    @Test
    void newSessionsReachTheLeaderOnlyAsFastAsItAnswers() {
        host.leader = 2;
        Gateway shared = new Gateway(SELF, INCARNATION, 1_000, WINDOW_BYTES, host, host);
        for (int id = 1; id <= 300; id++) {
            shared.acceptCall(id, by("fleet", new Request.OpenSession("s" + id, "", 10_000, Map.of())), 5_000, 0, 0);
        }
        assertEquals(Gateway.NEW_SESSIONS_IN_FLIGHT, host.brought().size());

        shared.acceptCall(301, by("fleet", new Request.KeepAlive("s0", 0, 0)), 5_000, 0, 0);
        shared.acceptCall(302, by("fleet", WRITE), 5_000, 0, 0);
        assertEquals(Gateway.NEW_SESSIONS_IN_FLIGHT + 2, host.brought().size(), "other calls pass them");

        Set<Long> answered = new HashSet<>();
        for (long number = 1; number <= 600; number++) {
            shared.onAnswer(INCARNATION, number, BY_TWO, DONE, answered::add);
            shared.processDueCalls(0);
        }
        assertEquals(302, answered.size());
        assertTrue(host.responses.isEmpty(), "none is refused");
    }

    @ParameterizedTest
    @ValueSource(ints = {SELF, 2})
    void holdersGoFirstWhenNewSessionsHaveTakenAllCalls(int leader) {
        host.leader = leader;
        Gateway shared = new Gateway(SELF, INCARNATION, 200, WINDOW_BYTES, host, host);
        long channel = 1;
        for (int id = 1; id <= 200; id++) {
            shared.acceptCall(
                    id, by("fleet", new Request.OpenSession("s" + id, "", 10_000, Map.of())), channel, 5_000, 0, 0);
        }
        assertEquals(ProblemCode.OVERLOADED, host.problem(200));

        shared.acceptCall(201, by("fleet", new Request.KeepAlive("holder", 0, 0)), channel, 5_000, 0, 0);
        shared.acceptCall(202, by("fleet", new Request.CloseSession("holder", 0)), channel, 5_000, 0, 0);
        assertEquals(Gateway.NEW_SESSIONS_IN_FLIGHT + 2, host.brought().size());
    }

    @Test
    void aLargeWriteThatGetsNoTurnWasNotDone() {
        host.leader = 2;
        Gateway shared = withFullWindow();
        host.leader = 3;
        shared.processDueCalls(MS);
        shared.processDueCalls(5_000 * MS);
        assertEquals(ProblemCode.OVERLOADED, host.problem(2));
        assertTrue(host.brought().stream().allMatch(sent -> sent.endsWith("<-1/1")));
    }

    @Test
    void aWriteThatWaitsForACacheOrIsGivenUpLeavesTheWindow() {
        host.leader = 2;
        Gateway shared = withFullWindow();
        shared.onCallDelayed(INCARNATION, 1, 2, "reader");
        shared.processDueCalls(0);
        shared.abandonCall(3);
        shared.abandonCall(2);
        shared.processDueCalls(0);
        assertEquals(List.of("2<-1/1", "2<-2/1", "2<-4/1"), host.brought());
    }

    /** Call 1 of b fills the window for a minute, and its calls 2 to 4 wait for 5 s. */
    private Gateway withFullWindow() {
        Gateway shared = new Gateway(SELF, INCARNATION, 100, WINDOW_BYTES, host, host);
        for (int id = 1; id <= 4; id++) {
            shared.acceptCall(id, by("b", large(WINDOW_BYTES)), id == 1 ? 60_000 : 5_000, 0, 0);
        }
        return shared;
    }

    private static Request large(long bytes) {
        return new Request.WriteFile(
                new Name("/ls/sim/f"), new Content(new byte[(int) bytes]), Condition.NONE, false, false);
    }

    private static ClientCall by(String principal, Request request) {
        return new ClientCall(request, principal, null, null, null);
    }

    private static Request keepAlive() {
        return new Request.KeepAlive("s", 1_000, 0);
    }

    private void call(long callId, Request request, long timeoutMs, long nowMs) {
        gateway.acceptCall(callId, ClientCall.of(request), timeoutMs, nowMs * MS, nowMs * MS);
    }

    private void answer(long callId) {
        gateway.onAnswer(INCARNATION, callId, BY_TWO, DONE, id -> {});
    }

    private void processDueCalls(long fromMs, long throughMs) {
        for (long ms = fromMs; ms <= throughMs; ms++) {
            gateway.processDueCalls(ms * MS);
        }
    }

    /** Records the forwarded calls, as {@code leader<-call/answeredBelow}, and the answers. */
    private static final class Host implements GatewayHost, OwnState {
        @Nullable
        Problem tooOld;

        private int leader;
        private long sequence = 1;
        private final List<Long> sequences = new ArrayList<>();
        private final List<String> gone = new ArrayList<>();
        private final List<String> brought = new ArrayList<>();
        private final List<Long> waitLeftMs = new ArrayList<>();
        private final Map<Long, Reply> responses = new TreeMap<>();

        List<String> brought() {
            return brought;
        }

        String detail(long callId) {
            return assertInstanceOf(Reply.Failed.class, responses.get(callId))
                    .problem()
                    .detail();
        }

        ProblemCode problem(long callId) {
            return assertInstanceOf(Reply.Failed.class, responses.get(callId))
                    .problem()
                    .code();
        }

        @Override
        public boolean hasLeader() {
            return leader != 0;
        }

        @Override
        public long appliedSlot() {
            return 0;
        }

        @Override
        public boolean follows(int other) {
            return false;
        }

        @Override
        public void askPosition(int to, long incarnation, long question) {
            throw new AssertionError("this replica does not follow");
        }

        @Override
        public void whenRoom(ClientCall read, Runnable reading) {
            reading.run();
        }

        @Override
        public @Nullable Reply read(ClientCall read) {
            return null;
        }

        @Override
        public int leader() {
            return leader;
        }

        @Override
        public void handleHere(RequestId requestId, MeasuredCall call, long left) {
            forward(SELF, sequence, requestId, call.call(), left);
        }

        @Override
        public long leaderSequence() {
            return sequence;
        }

        @Override
        public @Nullable Problem forward(int to, long of, RequestId requestId, ClientCall call, long left) {
            if (tooOld != null) {
                return tooOld;
            }
            sequences.add(of);
            assertEquals(SELF, requestId.replicaId());
            assertEquals(INCARNATION, requestId.incarnation());
            brought.add(to + "<-" + requestId.callId() + "/" + requestId.answeredBelow());
            waitLeftMs.add(left);
            return null;
        }

        @Override
        public void gone(int to, long incarnation, long number) {
            assertEquals(INCARNATION, incarnation);
            gone.add(to + "<-" + number);
        }

        @Override
        public void respond(long callId, Reply reply) {
            responses.put(callId, reply);
        }
    }
}
