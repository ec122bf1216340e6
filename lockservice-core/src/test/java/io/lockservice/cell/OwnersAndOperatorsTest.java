package io.lockservice.cell;

import static io.lockservice.api.LockMode.EXCLUSIVE;
import static io.lockservice.cell.TestCell.assertFailed;
import static io.lockservice.cell.TestCell.content;
import static io.lockservice.cell.TestCell.name;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Grant;
import io.lockservice.api.HandleId;
import io.lockservice.api.HandleMode;
import io.lockservice.api.LockCreation;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.SessionEvent;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.state.Elapsed;
import io.lockservice.wire.Feature;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What depends on who is an operator, and on whose a session is. */
final class OwnersAndOperatorsTest {
    private static final String OPERATOR = ClientCall.operator("carol");
    private static final String ALICES = SessionOwner.id("a1", "alice");
    private static final String ALICES_NEXT = SessionOwner.id("a2", "alice");
    private static final String BOBS = SessionOwner.id("b1", "bob");
    private static final String NOBODYS = "n1";

    private final TestCell cell = new TestCell();

    OwnersAndOperatorsTest() {
        for (String session : List.of(ALICES, ALICES_NEXT, BOBS, NOBODYS)) {
            open(session, "billing");
        }
        cell.mkdir("acl");
        cell.write("acl/writers", "alice");
        cell.write("f", "1");
        cell.call(new Request.SetAcl(name("f"), "writers", "writers", "nobody", null));
    }

    private void open(String session, String client) {
        cell.call(new Request.OpenSession(session, client, 10_000, Map.of()));
    }

    private Reply write(int rules, String principal) {
        return cell.call(rules, new ClientCall(TestCell.file("f", "2"), principal, null, null, null));
    }

    @Test
    void anOperatorCanAlwaysGetBackIn() {
        assertFailed(ProblemCode.PERMISSION_DENIED, write(Feature.OWNERS.rules(), "carol"));
        assertInstanceOf(Reply.Written.class, write(Feature.OWNERS.rules(), OPERATOR));
        Request.SetAcl opened = new Request.SetAcl(name("f"), null, null, null, null);
        assertInstanceOf(
                Reply.Acl.class, cell.call(Feature.OWNERS.rules(), new ClientCall(opened, OPERATOR, null, null, null)));
    }

    @Test
    void aRetryByAnOperatorRunsOnceWhetherAclsApplyOrNot() {
        ClientCall.Idempotency key = new ClientCall.Idempotency("k", 1);
        ClientCall first = new ClientCall(TestCell.file("open", "1"), OPERATOR, null, key, null);
        assertInstanceOf(Reply.Written.class, cell.call(Feature.OWNERS.rules(), first));
        long revision = cell.machine.revision();
        assertInstanceOf(
                Reply.Written.class, cell.call(Feature.CHECKED_SIZES.rules(), RandomCommands.withoutOperator(first)));
        assertEquals(revision, cell.machine.revision());
    }

    @Test
    void onlySessionsOfTheSamePrincipalReplaceARegistration() {
        Request.Register register = new Request.Register(name("services/web/a"), content("x"));
        register(register, ALICES);
        for (String other : List.of(BOBS, NOBODYS)) {
            assertFailed(ProblemCode.NODE_EXISTS, register(register, other));
        }
        assertInstanceOf(Reply.Written.class, register(register, ALICES_NEXT));
    }

    private Reply register(Request.Register request, String session) {
        return cell.call(Feature.OWNERS.rules(), ClientCall.of(request, session));
    }

    @Test
    void onlySessionsOfTheSamePrincipalReclaimALock() {
        Grant grant =
                assertInstanceOf(Reply.Granted.class, acquire(ALICES, null)).grant();
        cell.apply(new Command.ExpireSessions(Feature.OWNERS.rules(), cell.machine.epoch(), List.of(ALICES)));
        String disguised = "n2";
        open(disguised, SessionOwner.client(ALICES, "billing"));
        for (String other : List.of(BOBS, NOBODYS, disguised)) {
            assertFailed(ProblemCode.LOCK_DELAYED, acquire(other, grant));
        }
        assertInstanceOf(Reply.Granted.class, acquire(ALICES_NEXT, grant));
    }

    private Reply acquire(String session, @Nullable Grant reclaimed) {
        Request.Acquire request = new Request.Acquire(
                name("lock"),
                EXCLUSIVE,
                0,
                false,
                LockCreation.PERMANENT,
                "",
                9_000,
                reclaimed == null ? null : reclaimed.sequencer());
        return cell.call(Feature.OWNERS.rules(), ClientCall.of(request, session));
    }

    @Test
    void rightsAreLookedUpWithTheAclThatDecides() {
        Reply.Right all = new Reply.Right(true, null);
        assertEquals(
                new Reply.Rights(
                        new Reply.Right(true, "writers"),
                        new Reply.Right(true, "writers"),
                        new Reply.Right(false, "nobody")),
                see("alice", new Request.TestAcl(name("f"), "alice", null)));
        assertFailed(ProblemCode.PERMISSION_DENIED, see("bob", new Request.TestAcl(name("f"), "alice", null)));
        Reply.Right tried = new Reply.Right(false, "writers");
        assertEquals(
                new Reply.Rights(tried, tried, tried),
                see("alice", new Request.TestAcl(name("new"), "bob", "writers")));
        assertEquals(new Reply.Rights(all, all, all), see("eve", new Request.TestAcl(name("new"), "bob", null)));
    }

    @Test
    void callersListTheirOwnSessions() {
        Request.ListSessions list = new Request.ListSessions(1, "");
        assertEquals(List.of(BOBS), sessions(see("bob", new Request.ListSessions(9, ""))));
        assertEquals(List.of(), sessions(see("eve", list)));
        Reply.SessionPage first = assertInstanceOf(Reply.SessionPage.class, see("alice", list));
        assertEquals(List.of(ALICES), sessions(first));
        assertEquals(ALICES, first.next(), "a page never ends at the session of another");
        assertEquals(4, sessions(see(OPERATOR, new Request.ListSessions(9, ""))).size());
        assertEquals(
                4,
                sessions(see(ClientCall.ANONYMOUS, new Request.ListSessions(9, "")))
                        .size());
    }

    private static List<String> sessions(Reply reply) {
        return assertInstanceOf(Reply.SessionPage.class, reply).sessions().stream()
                .map(Reply.SessionSummary::session)
                .toList();
    }

    @Test
    void eventsOfChildrenShowContentDetailsOnlyToReaders() {
        cell.call(
                new Request.OpenHandle(
                        new HandleId(BOBS, "h"),
                        name(""),
                        List.of(HandleMode.READ),
                        List.of(Event.Type.CONTENT_CHANGED),
                        null,
                        0),
                BOBS);
        write(Feature.OWNERS.rules(), "alice");
        Reply.KeptAlive kept = new Reply.KeptAlive(1, 1, cell.machine.sessionEvents(BOBS, 0, 9));
        assertEquals(0, lengthTold(kept, "bob"));
        assertEquals(1, lengthTold(kept, "alice"));

        SessionEvent.Happened told = assertInstanceOf(
                SessionEvent.Happened.class, kept.events().get(0).notice());
        Stat written = Objects.requireNonNull(told.event().stat());
        assertNull(cell.machine.contentOf(written, "bob"));
        assertEquals(
                1,
                Objects.requireNonNull(cell.machine.contentOf(written, "alice")).length());
    }

    private long lengthTold(Reply.KeptAlive kept, String principal) {
        Reply.KeptAlive shown = assertInstanceOf(Reply.KeptAlive.class, cell.machine.shown(kept, principal));
        SessionEvent.Happened told = assertInstanceOf(
                SessionEvent.Happened.class, shown.events().get(0).notice());
        return Objects.requireNonNull(told.event().stat()).length();
    }

    private Reply see(String principal, Request.Read request) {
        return cell.machine.query(new ClientCall(request, principal, null, null, null), Elapsed.UNKNOWN);
    }
}
