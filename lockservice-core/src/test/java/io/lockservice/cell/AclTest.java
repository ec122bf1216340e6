package io.lockservice.cell;

import static io.lockservice.cell.TestCell.assertFailed;
import static io.lockservice.cell.TestCell.content;
import static io.lockservice.cell.TestCell.name;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.Grant;
import io.lockservice.api.HandleId;
import io.lockservice.api.HandleMode;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.EventPosition;
import io.lockservice.cell.state.Elapsed;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Permissions (Burrows, section 2.2). */
class AclTest {
    private final TestCell cell = new TestCell();

    AclTest() {
        cell.call(new Request.OpenSession("s", "", 10_000, Map.of()));
        mkdir("acl");
        write("acl/readers", "ann\n  bob \n\n");
        write("acl/writers", "ann");
        mkdir("d");
    }

    @Test
    void aNewCellIsOpenToEverybody() {
        assertEquals(new Reply.Acl(null, null, null, 0), acl("d"));
        assertInstanceOf(Reply.Written.class, as("eve", file("d/f", "1")));
    }

    @Test
    void aDeniedPrincipalIsToldWhichAclFileMustListIt() {
        write("d/f", "1");
        set("d/f", "readers", "writers", null);
        assertInstanceOf(Reply.Node.class, see("bob", new Request.ReadFile(name("d/f"))));
        Problem denied = assertFailed(ProblemCode.PERMISSION_DENIED, see("eve", new Request.ReadFile(name("d/f"))));
        assertTrue(denied.detail().contains("/ls/test/acl/readers"), denied.detail());
        assertFailed(ProblemCode.PERMISSION_DENIED, see("eve", new Request.GetStat(name("d/f"), false)));
        assertFailed(ProblemCode.PERMISSION_DENIED, see("eve", new Request.GetLock(name("d/f"))));
        assertFailed(ProblemCode.PERMISSION_DENIED, see("eve", new Request.GetAcl(name("d/f"))));
        assertFailed(ProblemCode.PERMISSION_DENIED, see("eve", new Request.ReadEvents(name("d/f"), false, null, 1)));
        assertFailed(ProblemCode.PERMISSION_DENIED, as("bob", file("d/f", "2")));
        assertFailed(
                ProblemCode.PERMISSION_DENIED, as("bob", new Request.DeleteNode(name("d/f"), false, Condition.NONE)));
        assertInstanceOf(Reply.Written.class, as("ann", file("d/f", "2")));
    }

    /** Short contents can be guessed from their checksums. */
    @Test
    void statsShowContentDetailsOnlyToReaders() {
        write("d/f", "1");
        set("d/f", "readers", null, null);
        Request.ListChildren list = new Request.ListChildren(name("d"), 9, "");
        Condition absent = new Condition(null, true, false);
        Request.WriteFile refused = new Request.WriteFile(name("d/f"), content("2"), absent, false, false);
        for (String who : List.of("bob", "eve")) {
            Reply.Children children = assertInstanceOf(Reply.Children.class, see(who, list));
            Reply reply = cell.machine.shown(as(who, refused), who);
            Problem problem = assertFailed(ProblemCode.GENERATION_MISMATCH, reply);
            Problem.Current current = assertInstanceOf(Problem.Current.class, problem.extras());
            for (Stat stat : List.of(children.children().get(0), Objects.requireNonNull(current.stat()))) {
                assertEquals(who.equals("bob") ? 1 : 0, stat.length());
                assertEquals(who.equals("bob"), stat.checksum() != 0);
            }
        }
    }

    @Test
    void acquiringInEitherModeNeedsWritePermissionAndForcingNeedsChange() {
        write("d/f", "1");
        set("d/f", null, "writers", "writers");
        for (LockMode mode : LockMode.values()) {
            assertFailed(ProblemCode.PERMISSION_DENIED, as("bob", acquire("d/f", mode)));
        }
        assertInstanceOf(Reply.Granted.class, as("ann", acquire("d/f", LockMode.SHARED)));
        assertFailed(ProblemCode.PERMISSION_DENIED, as("bob", new Request.ForceRelease(name("d/f"))));
        assertInstanceOf(
                Reply.Released.class, as("bob", new Request.Release(name("d/f"))), "what one holds one may release");
    }

    @Test
    void aNewNodeInheritsTheAclsOfItsDirectoryAndNeedsItsWritePermission() {
        set("d", "readers", "writers", "writers");
        assertFailed(ProblemCode.PERMISSION_DENIED, as("bob", file("d/f", "1")));
        assertFailed(ProblemCode.PERMISSION_DENIED, as("bob", acquire("d/x/y/lock", LockMode.SHARED)));
        as("ann", file("d/f", "1"));
        assertEquals(new Reply.Acl("readers", "writers", "writers", 0), acl("ann", "d/f"));
        as("ann", acquire("d/x/y/lock", LockMode.SHARED));
        assertEquals(new Reply.Acl("readers", "writers", "writers", 0), acl("ann", "d/x/y"));
        set("ann", "d", null, null, null);
        assertEquals(new Reply.Acl("readers", "writers", "writers", 0), acl("ann", "d/f"), "only when it is made");
    }

    @Test
    void changingNeedsChangePermissionAndCountsGenerations() {
        assertEquals(new Reply.Acl(null, null, "writers", 1), set("d", null, null, "writers"));
        assertEquals(
                List.of(Event.Type.ACL_CHANGED),
                cell.last().events().stream().map(Event::type).toList());
        assertFailed(ProblemCode.PERMISSION_DENIED, as("bob", new Request.SetAcl(name("d"), null, null, null, null)));
        Request.SetAcl old = new Request.SetAcl(name("d"), null, null, null, 0L);
        Problem problem = assertFailed(ProblemCode.GENERATION_MISMATCH, as("ann", old));
        assertInstanceOf(Problem.Current.class, problem.extras());
        assertInstanceOf(Reply.Acl.class, as("ann", new Request.SetAcl(name("d"), "readers", null, null, 1L)));
        assertFailed(ProblemCode.NO_SUCH_NODE, as("ann", new Request.SetAcl(name("x"), null, null, null, null)));
    }

    @Test
    void aMissingAclFileDeniesEverybodyAndAChangedOneCountsAtOnce() {
        set("d", null, "nobody", null);
        assertFailed(ProblemCode.PERMISSION_DENIED, as("ann", file("d/f", "1")));
        write("acl/nobody", "ann");
        assertInstanceOf(Reply.Written.class, as("ann", file("d/f", "1")));
        write("acl/nobody", "bob");
        assertFailed(ProblemCode.PERMISSION_DENIED, as("ann", file("d/f", "2")));
        cell.call(new Request.DeleteNode(name("acl/nobody"), false, Condition.NONE));
        assertFailed(ProblemCode.PERMISSION_DENIED, as("bob", file("d/f", "2")));
    }

    /**
     * Editors and shells on Windows save files like this. People see the principal in the file, but the cell does not.
     */
    @Test
    void aListThatIsNotPlainTextIsNamedAsTheCause() {
        set("d", null, "list", null);
        for (Charset saved : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            Content list = new Content("\ufeffbob\r\n".getBytes(saved));
            as("ann", new Request.WriteFile(name("acl/list"), list, Condition.NONE, false, false));
            Problem denied = assertFailed(ProblemCode.PERMISSION_DENIED, as("bob", file("d/f", "1")));
            assertTrue(denied.detail().contains("without a byte-order mark"), denied.detail());
        }
        write("acl/list", "bob\r\n");
        assertInstanceOf(Reply.Written.class, as("bob", file("d/f", "1")));
    }

    @Test
    void deletingADirectoryNeedsWritePermissionForEverythingInIt() {
        write("d/f", "1");
        set("d/f", null, "writers", null);
        Request.DeleteNode all = new Request.DeleteNode(name("d"), true, Condition.NONE);
        Problem named = assertFailed(ProblemCode.PERMISSION_DENIED, as("bob", all));
        assertTrue(named.detail().contains("/ls/test/d/f"), named.detail());
        set("d", "readers", null, null);
        Problem hidden = assertFailed(ProblemCode.PERMISSION_DENIED, as("eve", all));
        assertFalse(hidden.detail().contains("/ls/test/d/f"), hidden.detail());
        assertInstanceOf(Reply.Done.class, as("ann", all));
    }

    @Test
    void eachOperationOfATransactionNeedsPermission() {
        write("d/f", "1");
        set("d/f", "readers", null, null);
        Request.Transaction transaction = new Request.Transaction(
                List.of(), List.of(file("d/g", "1"), new Request.GetStat(name("d/f"), true)), List.of());
        assertFailed(ProblemCode.PERMISSION_DENIED, as("eve", transaction));
        assertFailed(ProblemCode.NO_SUCH_NODE, cell.query(new Request.GetStat(name("d/g"), false)));
        assertInstanceOf(Reply.Transacted.class, as("bob", transaction));
        Request.Transaction peek = new Request.Transaction(
                List.of(new Request.Guard.Version(name("d/f"), null, 1L)), List.of(), List.of());
        assertFailed(ProblemCode.PERMISSION_DENIED, as("eve", peek));
    }

    @Test
    void anAclWrittenByAnUndoneTransactionDoesNotCount() {
        set("d", null, "writers", null);
        Request.Transaction undone = new Request.Transaction(
                List.of(),
                List.of(
                        file("acl/writers", "bob"),
                        file("d/f", "1"),
                        new Request.DeleteNode(name("nothing"), false, Condition.NONE)),
                List.of());
        assertFailed(ProblemCode.NO_SUCH_NODE, as("bob", undone));
        // The next write gets the same numbers as the one that was undone.
        write("acl/writers", "ann\ncarl");
        assertInstanceOf(Reply.Written.class, as("carl", file("d/f", "1")));
        assertFailed(ProblemCode.PERMISSION_DENIED, as("bob", file("d/f", "2")));
    }

    @Test
    void eventsOfUnreadableNodesAreNotSent() {
        set("d", "readers", null, null);
        write("d/f", "1");
        cell.call(acquire("d/f", LockMode.SHARED), "s");
        write("e", "1");
        Request.ReadEvents all = new Request.ReadEvents(name(""), true, EventPosition.START, 1_000);
        List<String> heard = assertInstanceOf(Reply.EventPage.class, see("eve", all)).events().stream()
                .map(event -> String.valueOf(event.name()))
                .distinct()
                .toList();
        assertEquals(List.of("/ls/test/acl", "/ls/test/acl/readers", "/ls/test/acl/writers", "/ls/test/e"), heard);
        List<String> replica = assertInstanceOf(Reply.EventPage.class, see(ClientCall.REPLICA, all)).events().stream()
                .map(event -> String.valueOf(event.name()))
                .distinct()
                .toList();
        assertTrue(replica.containsAll(List.of("/ls/test/d", "/ls/test/d/f")), "it may see all that it has");
        Request.ListLocks locks = new Request.ListLocks(name(""), 10, null);
        assertEquals(
                0,
                assertInstanceOf(Reply.LockPage.class, see("eve", locks))
                        .locks()
                        .size());
        assertEquals(
                1,
                assertInstanceOf(Reply.LockPage.class, see("bob", locks))
                        .locks()
                        .size());
    }

    @Test
    void theLocksAndHandlesOfASessionAreShownOnlyToReadersOfTheirNodes() {
        cell.call(new Request.OpenSession("t", "", 10_000, Map.of()));
        write("d/f", "1");
        set("d/f", "readers", null, null);
        cell.call(acquire("d/f", LockMode.EXCLUSIVE), "t");
        cell.call(acquire("open", LockMode.EXCLUSIVE), "t");
        cell.call(
                new Request.OpenHandle(
                        new HandleId("t", "h"), name("d/f"), List.of(HandleMode.LOCK), List.of(), null, 0),
                "t");
        for (String who : List.of("bob", "eve")) {
            Reply.SessionDetail has =
                    assertInstanceOf(Reply.SessionDetail.class, see(who, new Request.GetSession("t")));
            assertEquals(
                    who.equals("bob") ? List.of("/ls/test/d/f", "/ls/test/open") : List.of("/ls/test/open"),
                    has.locks().stream().map(Grant::name).toList());
            assertEquals(who.equals("bob") ? 1 : 0, has.handles().size());
        }
    }

    @Test
    void aDeadlockNamesOnlyLocksThatTheCallerMayRead() {
        cell.call(new Request.OpenSession("t", "", 10_000, Map.of()));
        write("d/f", "1");
        set("d/f", "readers", null, null);
        cell.call(acquire("open", LockMode.EXCLUSIVE), "t");
        cell.call(acquire("d/f", LockMode.EXCLUSIVE), "s");
        cell.call(waiting("d/f"), "t");
        for (String who : List.of("bob", "eve")) {
            Reply refused = cell.machine.shown(as(who, waiting("open")), who);
            Problem deadlock = assertFailed(ProblemCode.DEADLOCK, refused);
            assertEquals(
                    who.equals("bob") ? List.of("/ls/test/open", "/ls/test/d/f") : List.of("/ls/test/open"),
                    assertInstanceOf(Problem.Cycle.class, deadlock.extras()).cycle().stream()
                            .map(Problem.Waiting::name)
                            .toList());
        }
    }

    @Test
    void aRestoredStateDeniesTheSame() {
        set("d", "readers", "writers", null);
        List<Map.Entry<byte[], byte[]>> records = new ArrayList<>();
        cell.machine.snapshot().forEach((key, value) -> records.add(Map.entry(key, value)));
        StateMachine same = StateMachine.restore(TestCell.CELL, TestCell.MAX_CONTENT_BYTES, records.iterator());
        assertEquals(cell.machine.digest(), same.recomputedDigest());
        Request.GetAcl get = new Request.GetAcl(name("d"));
        assertEquals(
                new Reply.Acl("readers", "writers", null, 1),
                same.query(new ClientCall(get, "bob", null, null, null), Elapsed.UNKNOWN));
        assertFailed(
                ProblemCode.PERMISSION_DENIED,
                same.query(new ClientCall(get, "eve", null, null, null), Elapsed.UNKNOWN));
    }

    private Reply as(String principal, Request.Write request) {
        return cell.call(new ClientCall(request, principal, "s", null, null));
    }

    private Reply see(String principal, Request.Read request) {
        return cell.machine.query(new ClientCall(request, principal, null, null, null), Elapsed.UNKNOWN);
    }

    private Reply acl(String name) {
        return acl("ann", name);
    }

    private Reply acl(String principal, String name) {
        return see(principal, new Request.GetAcl(name(name)));
    }

    private Reply set(String name, @Nullable String read, @Nullable String write, @Nullable String change) {
        return set("ann", name, read, write, change);
    }

    private Reply set(
            String principal, String name, @Nullable String read, @Nullable String write, @Nullable String change) {
        return as(principal, new Request.SetAcl(name(name), read, write, change, null));
    }

    private void write(String name, String text) {
        assertInstanceOf(Reply.Written.class, as("ann", file(name, text)));
    }

    private void mkdir(String name) {
        assertInstanceOf(Reply.Written.class, as("ann", new Request.MakeDirectory(name(name), false, false)));
    }

    private static Request.Write file(String name, String text) {
        return new Request.WriteFile(name(name), content(text), Condition.NONE, false, false);
    }

    private static Request.Write waiting(String name) {
        return new Request.Acquire(name(name), LockMode.EXCLUSIVE, 1_000, false, LockCreation.PERMANENT, "");
    }

    private static Request.Write acquire(String name, LockMode mode) {
        return new Request.Acquire(name(name), mode, 0, false, LockCreation.PERMANENT, "");
    }
}
