package io.lockservice.cell;

import static io.lockservice.cell.TestCell.name;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.HandleId;
import io.lockservice.api.HandleMode;
import io.lockservice.api.LockMode;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.wire.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes remember the principal that created them, but not in the state of a cell whose callers are anonymous. */
final class CreatorTest {
    private static final String ALICE = SessionOwner.endFor("alice");

    private final TestCell cell = new TestCell();

    CreatorTest() {
        cell.open("s");
    }

    private void call(int rules, Request request, String principal) {
        Reply reply = cell.call(rules, new ClientCall(request, principal, "s", null, null));
        assertEquals(false, reply instanceof Reply.Failed, reply::toString);
    }

    private static String creator(StateMachine machine, String name) {
        return machine.usage().creatorOf(name(name));
    }

    private static Request.WriteFile write(String name, String text) {
        return new Request.WriteFile(name(name), TestCell.content(text), Condition.NONE, true, false);
    }

    static List<Request> thatCreate() {
        Request.OpenHandle.Creation creation =
                new Request.OpenHandle.Creation(false, NodeKind.FILE, false, Content.EMPTY);
        return List.of(
                write("d/f", ""),
                new Request.MakeDirectory(name("d/f"), false, true),
                new Request.Register(name("d/f"), Content.EMPTY),
                TestCell.acquire("d/f", LockMode.EXCLUSIVE, 0),
                new Request.Transaction(
                        List.of(),
                        List.of(
                                new Request.MakeDirectory(name("d"), false, false),
                                new Request.OpenHandle(
                                        new HandleId("s", "h"),
                                        name("d/f"),
                                        List.of(HandleMode.READ),
                                        List.of(),
                                        creation,
                                        0)),
                        List.of()));
    }

    @ParameterizedTest
    @MethodSource("thatCreate")
    void everyNodeRemembersItsCreatorAndSoDoesACheckpoint(Request request) {
        call(Feature.OWNERS.rules(), request, ClientCall.operator("alice"));
        List<Map.Entry<byte[], byte[]>> records = new ArrayList<>();
        cell.machine.snapshot().forEach((key, value) -> records.add(Map.entry(key, value)));
        StateMachine restored = StateMachine.restore(TestCell.CELL, 1, records.iterator());
        assertEquals(cell.machine.digest(), restored.digest());
        for (StateMachine machine : List.of(cell.machine, restored)) {
            assertEquals(ALICE, creator(machine, "d"));
            assertEquals(ALICE, creator(machine, "d/f"));
            assertEquals("", creator(machine, ""));
            assertEquals(2, machine.usage().totals().nodesOf(ALICE));
        }
    }

    @Test
    void aWriteByAnotherPrincipalDoesNotChangeTheCreator() {
        call(Feature.OWNERS.rules(), write("f", "1"), "alice");
        call(Feature.OWNERS.rules(), write("f", "222"), "bob");
        call(Feature.OWNERS.rules(), new Request.SetAcl(name("f"), null, null, null, null), "bob");
        assertEquals(ALICE, creator(cell.machine, "f"));
        assertEquals(3, cell.machine.usage().totals().contentBytesOf(ALICE));
        assertInstanceOf(Reply.Done.class, cell.delete("f", false));
        assertEquals(0, cell.machine.usage().totals().nodesOf(ALICE));
    }

    /** The state is the same byte by byte, so that earlier versions can read it. */
    @Test
    void withoutNewRulesOrIdentitiesTheStateIsAsBefore() {
        TestCell anonymous = new TestCell();
        anonymous.open("s");
        anonymous.call(Feature.ACTORS.rules(), ClientCall.of(write("d/f", "1"), "s"));
        call(Feature.OWNERS.rules(), write("d/f", "1"), ClientCall.ANONYMOUS);
        assertEquals(anonymous.machine.digest(), cell.machine.digest());
        TestCell old = new TestCell();
        old.open("s");
        old.call(Feature.ACTORS.rules(), new ClientCall(write("d/f", "1"), "alice", "s", null, null));
        assertEquals(anonymous.machine.digest(), old.machine.digest());
    }
}
