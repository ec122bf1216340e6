package io.lockservice.cell;

import static io.lockservice.cell.TestCell.assertFailed;
import static io.lockservice.cell.TestCell.name;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.HandleId;
import io.lockservice.api.HandleMode;
import io.lockservice.api.LockMode;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.event.EventPosition;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** However much the state has, one reply stays small. */
@Tag("long")
final class ReplyLimitsTest {
    private static final String DEEP = ("d".repeat(240) + "/").repeat(4);

    private final TestCell cell = new TestCell();

    private void write(String path) {
        cell.call(new Request.WriteFile(name(path), Content.EMPTY, Condition.NONE, true, false));
    }

    @Test
    void pagesOfLargeSessionsAreShortAndLeaveNoneOut() {
        for (int n = 0; n < 300; n++) {
            cell.call(new Request.OpenSession("s" + n, "", 1_000, Map.of("key", "v".repeat(10_000))));
        }
        Set<String> seen = new HashSet<>();
        for (String after = ""; after != null; ) {
            Reply.SessionPage page = (Reply.SessionPage) cell.query(new Request.ListSessions(1_000, after));
            assertTrue(page.sessions().size() < 110);
            page.sessions().forEach(each -> assertTrue(seen.add(each.session())));
            after = page.next();
        }
        assertEquals(300, seen.size());
    }

    @Test
    void aSessionWithTooManyLocksIsRefusedAndItsLocksComeInPages() {
        cell.open("a");
        for (int n = 0; n < 2_100; n++) {
            cell.exclusive("a", DEEP + n);
        }

        assertFailed(ProblemCode.CONTENT_TOO_LARGE, cell.query(new Request.GetSession("a")));
        Reply.LockPage page = (Reply.LockPage) cell.query(new Request.ListLocks(name(""), 1_000, null));
        assertTrue(page.locks().size() < 1_000);
        assertEquals(page.locks().get(page.locks().size() - 1).name(), page.next());
    }

    @Test
    void aLockWithTooManyHoldersIsRefused() {
        for (int n = 0; n < 50; n++) {
            cell.open("s" + n);
            cell.call(TestCell.acquire("lock", LockMode.SHARED, 0).withNote("n".repeat(100_000)), "s" + n);
        }

        assertFailed(ProblemCode.CONTENT_TOO_LARGE, cell.query(new Request.GetLock(name("lock"))));
        assertFailed(ProblemCode.CONTENT_TOO_LARGE, cell.query(new Request.ListLocks(name(""), 1, null)));

        cell.open("w");
        cell.wait("w", "lock", LockMode.EXCLUSIVE);
        Reply.LockState first = (Reply.LockState) cell.query(new Request.GetLock(name("lock"), 2));
        assertEquals(
                List.of("s0", "s1"),
                first.holders().stream().map(Reply.Holder::session).toList());
        assertEquals(1, first.waiters().size());
        assertEquals(new Reply.Part(List.of(50, 1), null), first.part());
        assertEquals(
                new Reply.LockPage(List.of(first), null),
                cell.query(new Request.ListLocks(name(""), 1, null, 2, true)));
    }

    @Test
    void aSessionWithAHundredThousandLocksComesInPages() {
        cell.open("a", "b");
        for (int n = 0; n < 100_000; n++) {
            cell.exclusive("a", "l" + n);
        }
        cell.exclusive("b", "taken");
        cell.wait("a", "taken", LockMode.EXCLUSIVE);
        cell.call(TestCell.ephemeralFile("own"), "a");
        for (int n = 0; n < 1_500; n++) {
            cell.call(
                    new Request.OpenHandle(
                            new HandleId("a", "h" + n), name("own"), List.of(HandleMode.READ), List.of(), null, 0),
                    "a");
        }

        Set<Object> seen = new HashSet<>();
        for (String after = ""; after != null; ) {
            Reply.SessionDetail page = (Reply.SessionDetail) cell.query(new Request.GetSession("a", 1_000, after));
            Reply.Part part = Objects.requireNonNull(page.part());
            List<?> entries = Stream.<List<?>>of(page.locks(), page.waiting(), page.ephemerals(), page.handles())
                    .flatMap(List::stream)
                    .toList();
            entries.forEach(each -> assertTrue(seen.add(each)));
            assertEquals(part.next() == null ? 502 : 1_000, entries.size());
            assertEquals(List.of(100_000, 1, 1, 1_500), part.counts());
            after = part.next();
        }
        assertEquals(101_502, seen.size());
    }

    @Test
    void onlyARevisionThatFitsIntoNoReplyIsSplit() {
        for (int n = 0; n < 4_500; n++) {
            write(DEEP + n);
        }
        long before = cell.machine.revision();
        write("single");
        cell.delete("d".repeat(240), true);

        Reply.EventPage whole = events(EventPosition.after(before));
        Reply.EventPage first = events(whole.end());
        Reply.EventPage rest = events(first.end());

        assertEquals(
                List.of(1, EventPosition.after(before + 1)),
                List.of(whole.events().size(), whole.end()));
        assertEquals(new EventPosition(before + 2, first.events().size()), first.end());
        assertEquals(4_504, first.events().size() + rest.events().size());
        assertTrue(rest.complete());
    }

    private Reply.EventPage events(EventPosition after) {
        return (Reply.EventPage) cell.query(new Request.ReadEvents(name(""), true, after, 1_000));
    }
}
