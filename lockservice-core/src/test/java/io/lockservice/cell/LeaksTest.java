package io.lockservice.cell;

import static io.lockservice.api.LockMode.SHARED;
import static io.lockservice.cell.Teams.A;
import static io.lockservice.cell.Teams.B;
import static io.lockservice.cell.Teams.OPERATOR;
import static io.lockservice.cell.Teams.delete;
import static io.lockservice.cell.Teams.session;
import static io.lockservice.cell.Teams.set;
import static io.lockservice.cell.Teams.transaction;
import static io.lockservice.cell.Teams.write;
import static io.lockservice.cell.TestCell.acquire;
import static io.lockservice.cell.TestCell.assertFailed;
import static io.lockservice.cell.TestCell.name;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.lockservice.api.HandleId;
import io.lockservice.api.HandleMode;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.EventPosition;
import io.lockservice.api.event.SessionEvent;
import io.lockservice.api.history.HistoryRule;
import io.lockservice.api.history.Moment;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Events and refusals tell nothing about what the caller may not read. */
final class LeaksTest {
    private final Teams teams = Teams.closed();

    LeaksTest() {
        teams.may(A, new Request.MakeDirectory(name("project"), false, false));
        teams.may(A, set("project", A, A, A));
        teams.may(A, write("project/plan", "1"));
    }

    private List<String> history(String principal) {
        Request.ReadEvents all = new Request.ReadEvents(name(""), true, EventPosition.START, 100);
        return ((Reply.EventPage) teams.may(principal, all))
                .events().stream()
                        .filter(event -> name("project/plan").path().equals(event.name()))
                        .map(event -> event.type().label())
                        .toList();
    }

    @Test
    void eventsKeepTheProtectionOfADeletedNode() {
        teams.may(A, transaction(write("project/plan", "2"), delete("project", true), write("project/plan", "open")));

        assertEquals(List.of(), history(B));
        assertEquals(List.of("node-created", "content-changed", "node-deleted", "node-created"), history(A));
    }

    @Test
    void eventsKeepTheirProtectionWhenTheNodeIsOpened() {
        teams.may(A, new Request.SetAcl(name("project"), null, null, null, null, true));

        assertEquals(List.of("acl-changed"), history(B));
    }

    @Test
    void anInboxHasNoChecksumOfADeletedChild() {
        teams.may(
                B,
                new Request.OpenHandle(
                        new HandleId(session(B), "h"),
                        name(""),
                        List.of(HandleMode.READ),
                        List.of(Event.Type.CONTENT_CHANGED),
                        null,
                        0));
        teams.may(A, write("password", ""));
        teams.may(A, set("password", A, A, A));
        teams.may(A, write("password", "4711"));
        teams.may(A, delete("password", false));

        Reply kept = teams.cell.machine.shown(
                new Reply.KeptAlive(1, 1, teams.cell.machine.sessionEvents(session(B), 0, 9)), B);

        Stat told = ((SessionEvent.Happened)
                        ((Reply.KeptAlive) kept).events().get(0).notice())
                .event()
                .stat();
        assertNotNull(told);
        assertEquals(List.of(0L, 0), List.of(told.checksum(), told.length()));
    }

    @Test
    void refusalsAreTheSameWhetherANameExistsOrNot() {
        teams.may(OPERATOR, new Request.SetHistoryRule(new HistoryRule(name("project/plan"), 9, 0)));
        teams.may(A, write("project/plan", "2"));
        teams.may(A, set("project/plan", "managers", "managers", A));
        List<Function<String, Request>> requests = List.of(
                Teams::read,
                each -> write(each, ""),
                each -> write(each + "/below", ""),
                each -> delete(each, true),
                each -> set(each, B, B, B),
                each -> acquire(each, SHARED, 0),
                each -> new Request.GetLock(name(each)),
                each -> new Request.ListVersions(name(each), false, 9, null),
                each -> new Request.ReadVersion(name(each), Moment.ofRevision(teams.cell.machine.revision())),
                each -> new Request.PlanRollback(name(each), Moment.ofRevision(1), null, false),
                each -> new Request.SetHistoryRule(new HistoryRule(name(each), 1, 0)),
                each -> new Request.RemoveHistoryRule(name(each)),
                each -> new Request.EraseHistory(name(each)),
                each -> new Request.ListDescendants(name(each), "", true, 9, ""),
                each -> new Request.TestAcl(name(each), B, null),
                each -> new Request.TestAcl(name(each), A, null),
                each -> new Request.Transaction(
                        List.of(new Request.Guard.Exists(name(each), true)), List.of(), List.of()));
        for (Function<String, Request> request : requests) {
            assertEquals(
                    teams.ask(B, request.apply("project/none")).toString().replace("none", "plan"),
                    teams.ask(B, request.apply("project/plan")).toString());
        }
    }

    @Test
    void aDirectoryDoesNotTellItsSizeToThoseWhoMayNotReadIt() {
        teams.may(A, set("project", A, "a,b", A));
        Reply.Children root = (Reply.Children) teams.may(B, new Request.ListChildren(name(""), 9, "acl"));
        assertEquals(0, root.children().get(0).childCount());

        teams.may(A, write("project/inner/f", "1"));
        assertFalse(assertFailed(ProblemCode.NOT_EMPTY, teams.ask(B, delete("project/inner", false)))
                .detail()
                .contains("1"));
    }

    @Test
    void theLinesOfAnAclAreTestedOnlyForThoseWhoMayReadIt() {
        teams.may(OPERATOR, set("acl/a", A, null, null));
        teams.may(A, set("project", null, "b,a", null));

        teams.mayNot(B, new Request.TestAcl(name("other"), "guess", A));
        teams.mayNot(B, new Request.TestAcl(name("project"), "guess", null));
        teams.may(B, new Request.TestAcl(name("other"), "guess", B));
        teams.may(B, new Request.TestAcl(name("project"), B, null));
    }
}
