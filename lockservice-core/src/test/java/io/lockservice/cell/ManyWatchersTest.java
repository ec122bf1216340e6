package io.lockservice.cell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.HandleId;
import io.lockservice.api.HandleMode;
import io.lockservice.api.LockMode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.SessionEvent;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.repeat.RequestId;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** With chunks of one node, a command tells two sessions of an event and four of a new leader. */
final class ManyWatchersTest {
    /** The order of these ids is not that of their handles' ids. */
    private static final List<String> SESSIONS = List.of("a", "a-b", "a.b", "b", "c", "d");

    private final TestCell cell = new TestCell();

    @BeforeEach
    void watch() {
        cell.startEpoch();
        cell.open(SESSIONS.toArray(String[]::new));
        cell.mkdir("d");
        cell.write("d/f", "0");
        for (String session : SESSIONS) {
            cell.call(watch(session, "a", "d"));
            cell.call(watch(session, "z", "d/f"));
        }
        cell.apply(new Command.Continue(1, 0));
    }

    @Test
    void eachSessionGetsAnEventOnceAlsoAfterARestart() {
        cell.write("d/f", "1");
        assertEquals(Set.of("a", "a-b"), cell.last().told());
        StateMachine restarted = RandomChunksTest.copy(cell.machine);

        finish(cell.machine);
        finish(restarted);

        SESSIONS.forEach(session -> assertEquals(List.of("d/f"), told(session)));
        assertEquals(cell.machine.digest(), restarted.recomputedDigest());
    }

    @Test
    void laterNoticesDoNotOvertakeAnEvent() {
        cell.write("quiet", "0");
        cell.call(watch("d", "q", "quiet"));
        cell.exclusive("d", "lock");

        cell.write("d/f", "1");
        cell.write("quiet", "1");
        cell.call(new Request.ForceRelease(TestCell.name("lock")));
        assertEquals(List.of(), told("d"));
        finish(cell.machine);

        assertEquals(List.of("d/f", "quiet", "LockLost"), told("d"));
    }

    @Test
    void onlyNewWatchersAndWritesWithManyWatchersWait() {
        cell.write("d/f", "1");

        assertTrue(cell.machine.holdsBack(watch("d", "late", "d")));
        assertTrue(cell.machine.holdsBack(ClientCall.of(TestCell.file("d/f", "2"))));
        assertFalse(cell.machine.holdsBack(ClientCall.of(TestCell.file("d/new", "1"))), "nobody watches creations");
        assertFalse(cell.machine.holdsBack(ClientCall.of(TestCell.file("other", "1"))));
        assertFalse(cell.machine.holdsBack(ClientCall.of(new Request.ReadFile(TestCell.name("d/f")))));
        finish(cell.machine);
        assertFalse(cell.machine.holdsBack(watch("d", "late", "d")));
    }

    @Test
    void aSessionThatEndsMeanwhileGetsNothing() {
        cell.write("d/f", "1");
        cell.expire("c");
        finish(cell.machine);

        assertEquals(0, cell.machine.lastSessionEvent("c"));
        assertEquals(List.of("d/f"), told("d"));
    }

    @Test
    void aNewLeaderIsAnnouncedInChunksAndAnEarlierOneNoLonger() {
        cell.startEpoch();
        assertEquals(SESSIONS.subList(0, 4), List.copyOf(cell.last().told()));
        assertEquals(Set.of(), cell.apply(new Command.AnnounceEpoch(1, "b")).told());
        assertEquals(
                Set.of("c", "d"), cell.apply(new Command.AnnounceEpoch(2, "b")).told());

        SESSIONS.forEach(session -> assertEquals(List.of("LeaderChanged"), told(session)));
    }

    @Test
    void aCrowdedLockLosesItsUsersInChunksAndNobodyGetsItMeanwhile() {
        cell.write("l", "");
        cell.exclusive("a", "l");
        SESSIONS.subList(1, 6).forEach(session -> cell.wait(session, "l", LockMode.SHARED));
        ClientCall delete = ClientCall.of(new Request.DeleteNode(TestCell.name("l"), false, Condition.NONE));
        long lastToken = cell.machine.lastToken();

        assertNull(cell.apply(new Command.Client(1, new RequestId(2, 1, 1, 1), delete))
                .reply());
        assertTrue(cell.machine.holdsBack(ClientCall.of(new Request.GetLock(TestCell.name("l")))));
        cell.expire("a");
        finish(cell.machine);

        assertEquals(lastToken, cell.machine.lastToken());
        assertFalse(cell.exists("l"));
        assertInstanceOf(
                Reply.Done.class,
                cell.apply(new Command.Client(1, new RequestId(2, 1, 1, 1), delete))
                        .reply());
        StateInvariants.check(cell.machine);
    }

    private static void finish(StateMachine machine) {
        for (Command next = machine.pendingWork().next(0);
                next != null;
                next = machine.pendingWork().next(0)) {
            machine.apply(next);
        }
    }

    private static ClientCall watch(String session, String digits, String path) {
        List<Event.Type> types = List.of(Event.Type.CONTENT_CHANGED);
        HandleId id = new HandleId(session, digits);
        return ClientCall.of(
                new Request.OpenHandle(id, TestCell.name(path), List.of(HandleMode.READ), types, null, 0), session);
    }

    private List<String> told(String session) {
        return cell.machine.sessionEvents(session, 0, Integer.MAX_VALUE).stream()
                .map(each -> each.notice() instanceof SessionEvent.Happened happened
                        ? String.valueOf(happened.event().name()).substring("/ls/test/".length())
                        : each.notice().getClass().getSimpleName())
                .toList();
    }
}
