package io.lockservice.cell;

import static io.lockservice.cell.TestCell.assertFailed;
import static io.lockservice.cell.TestCell.name;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.HandleId;
import io.lockservice.api.HandleMode;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.NodeKind;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.command.Command;
import io.lockservice.wire.Feature;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Locks whose names are paths: a lock below another one, and the directories that only locks need. */
final class LockPathsTest {
    private final TestCell cell = new TestCell();

    LockPathsTest() {
        cell.startEpoch();
        cell.open("s", "t");
    }

    private Reply call(Request request, String session) {
        return cell.call(Feature.ACTORS.rules(), ClientCall.of(request, session));
    }

    private Reply acquire(String session, String lock, LockCreation create, long waitMs, long delayMs) {
        return call(
                new Request.Acquire(name(lock), LockMode.EXCLUSIVE, waitMs, false, create, "", delayMs, null), session);
    }

    private void lock(String session, String lock) {
        assertInstanceOf(Reply.Granted.class, acquire(session, lock, LockCreation.EPHEMERAL, 0, 0));
    }

    private void release(String session, String lock) {
        assertEquals(new Reply.Released(false), cell.release(session, lock));
    }

    @ParameterizedTest
    @EnumSource(
            value = LockCreation.class,
            names = {"EPHEMERAL", "PERMANENT"})
    void aNameAndOneBelowItCanBothBeLockedInEitherOrder(LockCreation create) {
        for (List<String> order : List.of(List.of("o7", "o7/line/1"), List.of("o8/line/1", "o8"))) {
            for (String each : order) {
                assertInstanceOf(Reply.Granted.class, acquire("s", each, create, 0, 0));
            }
            order.forEach(each -> release("s", each));
        }
        assertEquals(create == LockCreation.PERMANENT, cell.exists("o7"));
        assertEquals(create == LockCreation.PERMANENT, cell.exists("o8"));
    }

    /** The leader may write its address into the file. */
    @Test
    void theFileOfALockCanBeWrittenWhicheverOfThemCameFirst() {
        for (List<String> order : List.of(List.of("o7", "o7/line"), List.of("o8/line", "o8"))) {
            order.forEach(each -> lock("s", each));
            String name = order.get(0).substring(0, 2);
            for (String content : List.of("", "10.0.0.7")) {
                assertInstanceOf(Reply.Written.class, call(TestCell.file(name, content), "s"));
                assertTrue(cell.holds("s", name + "/line"));
            }
            order.forEach(each -> release("s", each));
            assertEquals(8, cell.stat(name).length());
            assertEquals(3, cell.stat(name).contentGeneration());
            assertFalse(cell.exists(name + "/line"));
        }
    }

    @Test
    void whicheverOfThemIsReleasedFirstTheOtherStaysHeld() {
        lock("s", "a");
        lock("t", "a/b");
        release("s", "a");
        assertTrue(cell.holds("t", "a/b"));
        lock("s", "a");
        release("t", "a/b");
        assertTrue(cell.holds("s", "a"));
        lock("t", "c/d");
        lock("s", "c");
        release("t", "c/d");
        assertTrue(cell.holds("s", "c"));
        release("s", "a");
        release("s", "c");
        assertEquals(1, cell.machine.nodeCount());
    }

    @Test
    void aLockBelowAFileLeavesTheFileAsItIs() {
        cell.write("file", "text");
        lock("s", "file/part");
        assertEquals(4, cell.write("file", "more").length());
        assertEquals(NodeKind.FILE, cell.stat("file").kind());
        assertEquals(
                1,
                assertInstanceOf(Reply.Children.class, cell.query(new Request.ListChildren(name("file"), 9, "")))
                        .children()
                        .size());
        assertFailed(ProblemCode.NOT_EMPTY, cell.delete("file", false));
        release("s", "file/part");
        assertTrue(cell.exists("file"));
        assertFailed(ProblemCode.NOT_A_DIRECTORY, cell.query(new Request.ListChildren(name("file"), 9, "")));
    }

    @Test
    void nothingCanBeBelowAnEphemeralFile() {
        call(TestCell.ephemeralFile("entry"), "s");
        assertFailed(ProblemCode.NOT_A_DIRECTORY, acquire("t", "entry/lock", LockCreation.EPHEMERAL, 0, 0));
        assertFailed(ProblemCode.NOT_A_DIRECTORY, acquire("t", "entry/a/lock", LockCreation.EPHEMERAL, 0, 0));
    }

    @Test
    void onlyLocksCanBeBelowAFile() {
        lock("s", "lock");
        lock("s", "lock/below");
        assertFailed(ProblemCode.NOT_A_DIRECTORY, call(TestCell.file("lock/file", ""), "s"));
        assertFailed(ProblemCode.NOT_A_DIRECTORY, call(new Request.MakeDirectory(name("lock/d"), false, true), "s"));
    }

    static List<Consumer<LockPathsTest>> endings() {
        return List.of(
                test -> test.release("s", "customers/7/lock"),
                test -> test.call(new Request.CloseSession("s", 0), "t"),
                test -> test.cell.expire("s"),
                test -> test.cell.expire("s", "t"),
                test -> test.call(new Request.ForceRelease(name("customers/7/lock")), "t"),
                test -> test.cell.delete("customers/7/lock", false),
                test -> test.cell.delete("customers", true));
    }

    @ParameterizedTest
    @MethodSource("endings")
    void directoriesThatWereCreatedForALockAreDeletedWithIt(Consumer<LockPathsTest> ending) {
        lock("s", "customers/7/lock");
        ending.accept(this);
        assertEquals(1, cell.machine.nodeCount(), "the root");
    }

    @Test
    void directoriesOfALockStayDuringWaitsAndLockDelays() {
        assertInstanceOf(Reply.Granted.class, acquire("s", "d/lock", LockCreation.EPHEMERAL, 0, 500));
        assertInstanceOf(Reply.Granted.class, acquire("s", "d", LockCreation.EPHEMERAL, 0, 500));
        assertInstanceOf(Reply.Queued.class, acquire("t", "d", LockCreation.EPHEMERAL, 1_000, 0));
        cell.expire("s");
        cell.machine.lockDelays().forEach(each -> cell.apply(new Command.EndLockDelay(each.name(), each.token())));
        assertFalse(cell.exists("d/lock"));
        assertTrue(cell.holds("t", "d"));
        release("t", "d");
        assertFalse(cell.exists("d"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6})
    void directoriesOfALockStayIfTheyAreUsedForSomethingElse(int need) {
        lock("s", "a/b/lock");
        HandleId handle = new HandleId("t", "h");
        Request.OpenHandle.Creation directory =
                new Request.OpenHandle.Creation(false, NodeKind.DIRECTORY, false, TestCell.content(""));
        Request request = List.<Request>of(
                        TestCell.file("a/b/file", "x"),
                        new Request.Register(name("a/b/entry"), TestCell.content("x")),
                        new Request.MakeDirectory(name("a/b"), false, true),
                        new Request.MakeDirectory(name("a/b"), false, false),
                        new Request.SetAcl(name("a/b"), null, "admins", null, null),
                        new Request.OpenHandle(handle, name("a/b"), List.of(HandleMode.READ), List.of(), directory, 0),
                        TestCell.file("a/b/lock", "written by the holder"))
                .get(need);
        call(request, "t");
        release("s", "a/b/lock");
        cell.expire("s", "t");
        cell.delete("a/b/file", false);
        cell.delete("a/b/lock", false);
        assertEquals(3, cell.machine.nodeCount(), "a and a/b are left");
        assertFalse(cell.stat("a/b").ephemeral());
    }

    @Test
    void directoriesThatExistedBeforeTheLockStay() {
        cell.mkdir("a");
        lock("s", "a/b/lock");
        release("s", "a/b/lock");
        assertTrue(cell.exists("a"));
        assertFalse(cell.exists("a/b"));
    }

    @Test
    void commandsOfEarlierVersionsKeepTheirEffect() {
        cell.exclusive("s", "a/lock");
        assertFailed(ProblemCode.NOT_A_DIRECTORY, cell.tryAcquire("s", "a/lock/below", LockMode.EXCLUSIVE));
        release("s", "a/lock");
        assertTrue(cell.exists("a"));
    }
}
