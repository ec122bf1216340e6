package io.lockservice.cell;

import static io.lockservice.cell.TestCell.file;
import static io.lockservice.cell.TestCell.name;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockservice.api.ClientCall;
import io.lockservice.api.LockMode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.EventPosition;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.state.Elapsed;
import io.lockservice.wire.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TimesTest {
    private final TestCell cell = new TestCell();

    private void at(long ms) {
        cell.apply(new Command.SetTime(ms));
    }

    private void as(String principal, Request.Write request) {
        cell.call(Feature.OWNERS.rules(), new ClientCall(request, principal, null, null, null));
    }

    private static String times(Stat stat) {
        return stat.createdAt() + " " + stat.modifiedAt() + " " + stat.modifiedBy();
    }

    private static List<String> told(List<Event> events) {
        return events.stream()
                .map(each -> each.type().label() + " " + each.time() + " " + each.principal() + " " + each.client())
                .toList();
    }

    @Test
    void aFileTellsWhenItWasCreatedAndWhoWroteItLast() {
        at(1_000);
        as("alice", file("f", "1"));
        assertEquals("1000 1000 alice", times(cell.stat("f")));
        at(2_000);
        as(ClientCall.operator("olga"), file("f", "2"));
        assertEquals("1000 2000 olga", times(cell.stat("f")));
        assertEquals(List.of("content-changed 2000 olga null"), told(cell.last().events()));
    }

    @Test
    void locksAndChildrenAreNoWrites() {
        at(1_000);
        cell.open("s");
        cell.mkdir("d");
        at(2_000);
        cell.write("d/f", "");
        cell.exclusive("s", "d");
        assertEquals("1000 1000 anonymous", times(cell.stat("d")));
    }

    @Test
    void whatWasStoredBeforeHasNoTimes() {
        assertEquals("0 0 null", times(cell.write("f", "1")));
        assertEquals(List.of("node-created 0 null null"), told(cell.last().events()));
        at(1_000);
        assertEquals("0 0 null", times(cell.stat("f")));
        assertEquals("0 1000 anonymous", times(cell.write("f", "2")));
    }

    @Test
    void theTimeNeverGoesBackAndTakesNoRevision() {
        at(2_000);
        at(1_000);
        assertEquals(0, cell.machine.revision());
        assertEquals(2_000, cell.write("f", "").modifiedAt());
    }

    @Test
    void theEndOfASessionHasItsClientButNoPrincipal() {
        at(1_000);
        cell.open("a", "b");
        cell.exclusive("a", "l");
        cell.wait("b", "l", LockMode.EXCLUSIVE);
        cell.expire("a");
        assertEquals(
                List.of(
                        "session-expired 1000 null a-client",
                        "lock-released 1000 null a-client",
                        "lock-acquired 1000 anonymous b-client"),
                told(cell.last().events()));
    }

    @Test
    void whoeverForcesALockFreeIsNotTheAuthorOfTheNextGrant() {
        at(1_000);
        cell.open("a", "b");
        cell.exclusive("a", "l");
        cell.wait("b", "l", LockMode.EXCLUSIVE);
        as(ClientCall.operator("olga"), new Request.ForceRelease(name("l")));
        assertEquals(
                List.of("lock-released 1000 olga a-client", "lock-acquired 1000 anonymous b-client"),
                told(cell.last().events()));
    }

    @Test
    void onlyOperatorsSeeWhoseSessionHasExpired() {
        at(1_000);
        cell.open("a");
        cell.expire("a");
        assertEquals(List.of("session-expired 1000 null a-client"), told(eventsFor(ClientCall.operator("olga"))));
        assertEquals(List.of("session-expired 1000 null null"), told(eventsFor("alice")));
    }

    private List<Event> eventsFor(String principal) {
        Request all = new Request.ReadEvents(name(""), true, EventPosition.START, 10);
        Reply reply = cell.machine.query(new ClientCall(all, principal, null, null, null), Elapsed.UNKNOWN);
        return assertInstanceOf(Reply.EventPage.class, reply).events();
    }

    @Test
    void theAuthorOfAFileThatOneMayNotReadIsHidden() {
        at(1_000);
        as("alice", file("f", "1"));
        assertNull(cell.stat("f").withoutContent().modifiedBy());
    }

    @Test
    void aCheckpointKeepsAllTimes() {
        for (int i = 1; i <= 1_500; i++) {
            at(i);
            as("p" + i % 3, file("f" + i % 700, "x"));
        }
        List<Map.Entry<byte[], byte[]>> records = new ArrayList<>();
        cell.machine.snapshot().forEach((key, value) -> records.add(Map.entry(key, value)));
        StateMachine restored = StateMachine.restore(TestCell.CELL, 0, records.iterator());
        assertEquals(cell.machine.digest(), restored.recomputedDigest());
        assertEquals(1_500, restored.timeMs());
        assertEquals(cell.stat("f7"), restored.stat(name("f7")));
        assertEquals(cell.machine.heapBytes(), restored.heapBytes());
    }
}
