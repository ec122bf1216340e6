package io.lockservice.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.HandleId;
import io.lockservice.api.HandleMode;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * No step of a leader grows with the state. One session caches, so the leader also has to find out whose copies a command changes.
 */
@Tag("long")
final class ShortStepsTest {
    private static final Name TOP = Name.root(LeadingAlone.CELL).child("top");
    private static final String SESSION = "s";

    /** More than any fixed amount of work that a step may do. */
    private static final int USUAL = 10_000;

    enum Bulk {
        DELETE_TREE,
        SET_ACLS,
        CLOSE_WITH_LOCKS,
        EXPIRE_WITH_FILES,
        EXPIRE_WITH_LOCK_DELAYS,
        CLOSE_WITH_HANDLES,
        EXPIRE_MANY_SESSIONS_WITH_LOCKS
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void tenTimesTheStateMakesNoStepLonger(Bulk bulk) {
        long usual = new Run().longestStep(bulk, USUAL);
        long large = new Run().longestStep(bulk, 10 * USUAL);
        assertTrue(large < 2 * usual, () -> bulk + ": the longest step takes " + large + " bytes instead of " + usual);
    }

    @Test
    void aCallAboutTheTreeWaitsAndOthersGoOn() {
        Run run = new Run();
        run.fill(USUAL, ShortStepsTest::file);
        LeadingAlone leader = run.leader;
        leader.hold();
        long deletion = leader.call(ClientCall.of(new Request.DeleteNode(TOP, true, Condition.NONE)));
        long behind = leader.call(ClientCall.of(file(1)));
        leader.choose(3);
        long read = leader.call(ClientCall.of(new Request.ReadFile(child(2))));
        long abandoned = leader.call(ClientCall.of(file(3)));
        leader.gone(abandoned);
        long other = leader.call(ClientCall.of(new Request.OpenSession("other", "", 1_000, Map.of())));
        leader.choose(2);
        assertInstanceOf(Reply.SessionOpened.class, leader.reply(other));
        List.of(deletion, behind, read)
                .forEach(call -> assertNull(leader.answers().get(call)));
        run.steps.finish();
        assertInstanceOf(Reply.Done.class, leader.reply(deletion));
        assertInstanceOf(Reply.Failed.class, leader.reply(read));
        assertInstanceOf(Reply.Written.class, leader.reply(behind));
        assertEquals(List.of(child(1), TOP), leader.state().subtree(TOP));
    }

    @Test
    void theNextLeaderFinishesATreeAndAnswersItsCall() {
        Run run = new Run();
        run.fill(USUAL, ShortStepsTest::file);
        LeadingAlone leader = run.leader;
        leader.hold();
        ClientCall call = ClientCall.of(new Request.DeleteNode(TOP, true, Condition.NONE));
        long deletion = leader.call(call);
        leader.choose(3);
        leader.loseLog(() -> leader.repeat(deletion, call));
        leader.passMs(10);
        assertNull(leader.state().stat(TOP));
        assertInstanceOf(Reply.Done.class, leader.reply(deletion));
    }

    @Test
    void aWaiterKeepsItsPlaceWhileItsRepeatedCallWaitsForALargeChange() {
        Run run = new Run();
        run.fill(USUAL, i -> lock(i, 0));
        LeadingAlone leader = run.leader;
        leader.open("waiter", 600_000);
        // After the change of leader, a reader would delay each withdrawal.
        leader.call(ClientCall.of(new Request.CloseSession(Run.READER, 0), Run.READER));
        ClientCall acquire = ClientCall.of(
                new Request.Acquire(child(0), LockMode.EXCLUSIVE, 60_000, false, LockCreation.EPHEMERAL, ""), "waiter");
        long wait = leader.call(acquire);
        leader.hold();
        leader.call(ClientCall.of(new Request.CloseSession(SESSION, 0)));
        leader.choose(2);
        leader.changeLeader();
        leader.choose(leader.log().size());
        for (int second = 0; second < 10; second++) {
            leader.repeat(wait, acquire);
            leader.passMs(1_000);
        }

        run.steps.finish();
        leader.passMs(10);
        assertInstanceOf(Reply.Granted.class, leader.reply(wait));
    }

    @Test
    void theHandlesOfAnEndedSessionDelayNoReadOfAnotherDirectory() {
        Run run = new Run();
        Name other = Name.root(LeadingAlone.CELL).child("other");
        run.fill(1, i -> new Request.WriteFile(other.child("file"), Content.EMPTY, Condition.NONE, true, false));
        run.fill(3 * USUAL, i -> lock(i, 0));
        run.fill(
                1,
                i -> new Request.OpenHandle(
                        new HandleId(SESSION, "h"), other, List.of(HandleMode.READ), List.of(), null, 0));
        LeadingAlone leader = run.leader;
        leader.hold();
        leader.call(ClientCall.of(new Request.CloseSession(SESSION, 0)));
        leader.choose(1);

        long stat = leader.call(ClientCall.of(new Request.GetStat(other, false)));
        long list = leader.call(ClientCall.of(new Request.ListChildren(other, 10, "")));

        assertInstanceOf(Reply.Node.class, leader.reply(stat));
        assertInstanceOf(Reply.Children.class, leader.reply(list));
        assertEquals(1, leader.state().pendingWork().count());
    }

    @Test
    void aReaderWithACopyDelaysTheDeletionOfALargeTree() {
        Run run = new Run();
        run.fill(USUAL, ShortStepsTest::file);
        LeadingAlone leader = run.leader;
        leader.call(ClientCall.of(new Request.Cached(new Request.ReadFile(child(7))), Run.READER));
        long deletion = leader.call(ClientCall.of(new Request.DeleteNode(TOP, true, Condition.NONE)));
        leader.passMs(100);
        assertFalse(leader.answers().containsKey(deletion));
        leader.call(ClientCall.of(new Request.KeepAlive(Run.READER, 0, 0)));
        leader.call(ClientCall.of(
                new Request.KeepAlive(Run.READER, 0, leader.state().lastSessionEvent(Run.READER))));
        leader.passMs(100);
        assertInstanceOf(Reply.Done.class, leader.reply(deletion));
    }

    private static final class Run {
        static final String READER = "reader";
        private static final long LEASE_MS = 1_000;

        final LeadingAlone leader = new LeadingAlone();
        final MeasuredSteps steps = new MeasuredSteps(leader);

        Run() {
            leader.call(ClientCall.of(new Request.OpenSession(READER, "", 60_000, Map.of(), true)));
            leader.open(SESSION, LEASE_MS);
        }

        long longestStep(Bulk bulk, int size) {
            prepare(bulk, size);
            leader.hold();
            Request request = switch (bulk) {
                case DELETE_TREE -> new Request.DeleteNode(TOP, true, Condition.NONE);
                case SET_ACLS -> new Request.SetAcl(TOP, "a", "a", "a", null, true);
                case CLOSE_WITH_LOCKS, CLOSE_WITH_HANDLES -> new Request.CloseSession(SESSION, 0);
                default -> new Request.GetStat(TOP, false);
            };
            steps.call(ClientCall.of(request));
            steps.pass(6_000);
            assertEquals(
                    0, leader.state().pendingWork().count() + leader.state().lockCount());
            assertEquals(1, leader.state().sessionCount());
            assertEquals(bulk == Bulk.SET_ACLS, leader.state().nodeCount() > 2);
            return steps.longest();
        }

        private void prepare(Bulk bulk, int size) {
            switch (bulk) {
                case DELETE_TREE, SET_ACLS -> fill(size, ShortStepsTest::file);
                case CLOSE_WITH_LOCKS -> fill(size, i -> lock(i, 0));
                case EXPIRE_WITH_LOCK_DELAYS -> fill(size, i -> lock(i, 100));
                case EXPIRE_WITH_FILES ->
                    fill(size, i -> new Request.WriteFile(child(i), Content.EMPTY, Condition.NONE, true, true));
                case CLOSE_WITH_HANDLES -> {
                    leader.call(ClientCall.of(new Request.MakeDirectory(TOP, false, false)));
                    fill(
                            size,
                            i -> new Request.OpenHandle(
                                    new HandleId(SESSION, "h" + i), TOP, List.of(HandleMode.READ), List.of(), null, 0));
                }
                case EXPIRE_MANY_SESSIONS_WITH_LOCKS ->
                    IntStream.range(0, size).forEach(i -> {
                        leader.open("s" + i, LEASE_MS);
                        leader.call(ClientCall.of(lock(i, 0), "s" + i));
                    });
            }
            leader.passMs(10);
        }

        void fill(int size, IntFunction<Request> request) {
            for (int i = 0; i < size; i++) {
                Reply reply = leader.reply(leader.call(ClientCall.of(request.apply(i), SESSION)));
                assertFalse(reply instanceof Reply.Failed, reply::toString);
                leader.delivered();
            }
            leader.passMs(10);
        }
    }

    private static Name child(int number) {
        return TOP.child("n" + number);
    }

    private static Request file(int number) {
        return new Request.WriteFile(child(number), Content.EMPTY, Condition.NONE, true, false);
    }

    private static Request lock(int number, long delayMs) {
        return new Request.Acquire(
                child(number), LockMode.EXCLUSIVE, 0, false, LockCreation.EPHEMERAL, "", delayMs, null);
    }
}
