package io.lockservice.cell;

import static io.lockservice.cell.Teams.A;
import static io.lockservice.cell.Teams.B;
import static io.lockservice.cell.Teams.OPERATOR;
import static io.lockservice.cell.Teams.delete;
import static io.lockservice.cell.Teams.set;
import static io.lockservice.cell.Teams.write;
import static io.lockservice.cell.TestCell.assertFailed;
import static io.lockservice.cell.TestCell.name;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.LockMode;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.history.HistoryRule;
import io.lockservice.api.history.Moment;
import io.lockservice.api.history.Rollbacks;
import io.lockservice.cell.command.Command;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The plan of a rollback, and its transaction. */
final class RollbackTest {
    private final Teams teams = Teams.closed();
    private final StateMachine machine = teams.cell.machine;
    private long good;
    private List<String> goodTree = List.of();

    @BeforeEach
    void fill() {
        teams.cell.apply(new Command.SetTime(1_000));
        put("config/a/changed", "config/a/same", "config/a/old/gone", "config/b/other");
        good = machine.revision();
        goodTree = tree();
    }

    private void put(String... files) {
        for (String file : files) {
            teams.may(A, write(file, "at " + machine.revision()));
        }
    }

    private List<String> tree() {
        Reply.Descendants all = (Reply.Descendants)
                teams.may(OPERATOR, new Request.ListDescendants(name("config"), "", true, 1_000, ""));
        return all.descendants().stream()
                .map(each -> each.stat().name()
                        + (each.content() == null
                                ? "/"
                                : "=" + new String(each.content().bytes(), StandardCharsets.UTF_8)))
                .toList();
    }

    private static Request.PlanRollback back(String path, long revision) {
        return new Request.PlanRollback(name(path), Moment.ofRevision(revision), null, false);
    }

    private Reply.RollbackPlan plan(Request.PlanRollback request) {
        return (Reply.RollbackPlan) teams.may(A, request);
    }

    private List<String> rollBack(String path, long revision) {
        Reply.RollbackPlan plan = plan(back(path, revision));
        teams.may(A, Rollbacks.transaction(plan));
        return plan.steps().stream()
                .map(step -> step.action().label() + " " + step.name().leaf())
                .toList();
    }

    private void assertRefused(ProblemCode code, String named, Request request) {
        String detail = assertFailed(code, teams.ask(A, request)).detail();
        assertTrue(detail.contains("'" + name(named) + "'"), detail);
    }

    @Test
    void oneRevisionUndoesChangedCreatedAndDeletedFilesAndCanItselfBeUndone() {
        put("config/a/changed", "config/a/new/made");
        teams.may(A, delete("config/a/old", true));
        long bad = machine.revision();
        List<String> badTree = tree();

        assertEquals(
                List.of("delete made", "delete new", "update changed", "create old", "create gone"),
                rollBack("config", good));

        assertEquals(goodTree, tree());
        assertEquals(bad + 1, machine.revision());
        rollBack("config", bad);
        assertEquals(badTree, tree());
    }

    @Test
    void aFileAndADirectorySwapBack() {
        teams.may(A, delete("config/a/old", true));
        teams.may(A, delete("config/a/same", false));
        put("config/a/old", "config/a/same/inner");

        rollBack("config/a", good);

        assertEquals(goodTree, tree());
    }

    @Test
    void aDeletedTreeComesBack() {
        teams.may(A, delete("config", true));

        assertEquals(List.of("create other"), rollBack("config/b/other", good));
        rollBack("config", good);

        assertEquals(goodTree, tree());
    }

    @Test
    void aLaterChangeStopsTheRollback() {
        put("config/a/changed", "config/b/other");
        long previewed = machine.revision();
        Reply.RollbackPlan plan = plan(back("config", good));
        put("config/b/other");
        List<String> before = tree();

        assertRefused(ProblemCode.GENERATION_MISMATCH, "config/b/other", Rollbacks.transaction(plan));
        assertRefused(
                ProblemCode.GENERATION_MISMATCH,
                "config/b/other",
                new Request.PlanRollback(name("config"), Moment.ofRevision(good), previewed, false));
        assertEquals(before, tree());
    }

    @Test
    void aVersionThatIsGoneIsNamedAndStopsOnlyTheDirectoriesAboveIt() {
        teams.may(A, delete("config/a/old", true));
        teams.may(OPERATOR, new Request.EraseHistory(name("config/a/old/gone")));
        put("config/b/other");

        assertRefused(ProblemCode.VERSION_GONE, "config/a/old/gone", back("config", good));
        assertRefused(ProblemCode.VERSION_GONE, "config/a/old/gone", back("config/a/old", good));
        assertEquals(List.of("update other"), rollBack("config/b", good));
    }

    @Test
    void aVersionThatIsGoneDoesNotStopADeletedOrNewDirectoryBesideIt() {
        teams.may(A, delete("config/b", true));
        put("config/c/made", "config/password");
        teams.may(OPERATOR, new Request.EraseHistory(name("config/password")));

        assertEquals(List.of("create b", "create other"), rollBack("config/b", good));
        assertEquals(List.of("delete made", "delete c"), rollBack("config/c", good));
    }

    @Test
    void aDirectoryCannotGoBackToBeforeItsHistory() {
        put("plain/deleted");
        long early = machine.revision();
        teams.may(A, delete("plain/deleted", false));
        assertRefused(ProblemCode.VERSION_GONE, "plain", back("plain", early));

        teams.may(OPERATOR, new Request.SetHistoryRule(new HistoryRule(name(""), 5, 0)));
        put("config/b/other");

        assertRefused(ProblemCode.VERSION_GONE, "plain", back("plain", early));
        assertEquals(List.of("update other"), rollBack("config", good));
    }

    @Test
    void aVersionFromBeforeTheProtectionComesBackOnlyWithTheLastAcls() {
        put("config/a/changed", "config/b/other");
        teams.may(A, set("config/a/changed", A, null, null));
        teams.may(A, set("config/b/other", null, A, null));
        teams.may(A, delete("config", true));
        assertRefused(ProblemCode.CANNOT_ROLL_BACK, "config/a/changed", back("config/a", good));
        assertRefused(ProblemCode.CANNOT_ROLL_BACK, "config/b/other", back("config/b", good));

        teams.may(A, new Request.MakeDirectory(name("config"), false, true));
        teams.may(A, set("config", A, A, null));
        rollBack("config", good);

        assertEquals(goodTree, tree());
    }

    @Test
    void aDeletedPartThatKeepsNoHistoryIsNamed() {
        teams.may(OPERATOR, new Request.SetHistoryRule(new HistoryRule(name("config/a/old"), 0, 0)));
        teams.may(A, delete("config/a", true));
        assertRefused(ProblemCode.CANNOT_ROLL_BACK, "config/a/old", back("config", good));

        teams.may(A, new Request.MakeDirectory(name("config/a"), false, true));

        assertEquals(List.of("create changed", "create same"), rollBack("config", good));
    }

    @Test
    void everyMomentWithinALargeDeletionIsBeforeIt() {
        teams.cell.apply(new Command.Continue(1, 0));
        teams.inChunks(delete("config", true), () -> {});
        long deleted = machine.revision();
        assertTrue(deleted > good + 2);

        for (long revision = good; revision < deleted; revision++) {
            assertEquals(plan(back("config", good)), plan(back("config", revision)));
        }
        rollBack("config", deleted - 1);
        assertEquals(goodTree, tree());
    }

    @Test
    void aMomentWithinALargeDeletionOfVersion8IsRefusedWithTheRightRevision() {
        Teams old = Teams.ofVersion(8);
        old.cell.apply(new Command.SetTime(1_000));
        old.cell.apply(new Command.Continue(500, 0));
        for (int i = 0; i < 1_200; i++) {
            old.may(A, write("config/many/" + i % 7 + "/" + i, ""));
        }
        long before = old.cell.machine.revision();
        old.inChunks(delete("config/many", true), () -> {});

        for (long within : List.of(before + 1, before + 2)) {
            String detail = assertFailed(ProblemCode.CANNOT_ROLL_BACK, old.ask(A, back("config", within)))
                    .detail();
            assertTrue(detail.endsWith("revision " + before), detail);
        }
        assertEquals(1_208, ((Reply.RollbackPlan) old.may(A, back("config", before))).changes());
    }

    @Test
    void aLargeDeletionThatPushesOutItsOwnFirstVersionsIsNotUndoneInPart() {
        for (int i = 0; i < 100; i++) {
            put("config/many/" + i);
        }
        teams.cell.apply(new Command.LimitHeap(200_000));
        teams.cell.apply(new Command.Continue(10, 0));
        teams.inChunks(delete("config/many", true), () -> {});

        String detail = assertFailed(
                        ProblemCode.VERSION_GONE, teams.ask(A, back("config/many", machine.revision() - 1)))
                .detail();

        assertTrue(detail.contains("config/many/"), detail);
    }

    @Test
    void aNodeInUseStays() {
        put("config/a/new/locked");
        teams.may(B, TestCell.acquire("config/a/new/locked", LockMode.EXCLUSIVE, 0));

        assertEquals(List.of("keep locked", "keep new"), rollBack("config", good));
    }

    @Test
    void aProtectedContentDoesNotComeBackWithoutItsAcl() {
        teams.may(A, set("config/a/changed", A, null, null));
        teams.may(A, delete("config/a/changed", false));
        assertRefused(ProblemCode.CANNOT_ROLL_BACK, "config/a/changed", back("config", good));
        teams.may(A, write("config/a/changed", ""));
        assertRefused(ProblemCode.CANNOT_ROLL_BACK, "config/a/changed", back("config", good));

        teams.may(A, set("config/a/changed", A, null, null));
        assertFalse(teams.mayNot(B, back("config", good)).contains("changed"));
        rollBack("config", good);

        assertEquals(goodTree, tree());
    }

    @Test
    void aProtectedContentDoesNotComeIntoTheFileOfAnotherTeam() {
        teams.may(A, set("config/a/changed", A, null, null));
        teams.may(A, delete("config/a/changed", false));
        teams.may(B, write("config/a/changed", ""));
        teams.may(B, set("config/a/changed", B, null, null));

        assertFailed(ProblemCode.CANNOT_ROLL_BACK, teams.ask(OPERATOR, back("config", good)));
    }

    @Test
    void aFileWithAnotherAclGoesBackOnlyIfThatAddsNoReader() {
        teams.may(A, set("config/a/changed", A, null, null));
        put("config/a/changed");
        teams.may(A, set("config/a/changed", null, null, null));
        assertRefused(ProblemCode.CANNOT_ROLL_BACK, "config/a/changed", back("config", good));

        teams.may(A, set("config/a/changed", "a,b", null, null));
        assertRefused(ProblemCode.CANNOT_ROLL_BACK, "config/a/changed", back("config", good));

        teams.list(A, "a\nb");

        assertEquals(List.of("update changed"), rollBack("config", good));
    }

    @Test
    void aProtectedContentDoesNotRelyOnTheAclOfAFileThatTheRollbackDeletes() {
        teams.may(A, set("config/a/old/gone", A, null, null));
        teams.may(A, delete("config/a/old", true));
        put("config/a/old");
        teams.may(A, set("config/a/old", A, null, null));

        assertRefused(ProblemCode.CANNOT_ROLL_BACK, "config/a/old/gone", back("config", good));
    }

    @Test
    void aRefusalDoesNotNameAFileOfADeletedDirectoryThatTheCallerCouldNotRead() {
        teams.may(OPERATOR, new Request.SetHistoryRule(new HistoryRule(name("config"), 1, 0)));
        teams.may(A, set("config/a/old", A, null, null));
        put("config/a/old/merger");
        teams.may(A, delete("config/a/old", true));

        String refusal = teams.mayNot(B, back("config", good));

        assertFalse(refusal.contains("merger"), refusal);
    }

    @Test
    void aLaterPartDoesNotTakeTheChangesOfOthersForItsOwn() {
        teams.may(OPERATOR, new Request.SetHistoryRule(new HistoryRule(name("config/b"), 1, 0)));
        put("config/a/changed", "config/b/other");
        long base = machine.revision();
        teams.may(B, delete("config/a/changed", false));
        teams.may(B, write("config/b/other", "pushes out the good version"));

        Moment to = Moment.ofRevision(good);
        assertRefused(
                ProblemCode.GENERATION_MISMATCH,
                "config/a/changed",
                new Request.PlanRollback(name("config/a"), to, base, true));
        assertRefused(
                ProblemCode.VERSION_GONE, "config/b/other", new Request.PlanRollback(name("config/b"), to, base, true));
    }

    @Test
    void aLargeRollbackGoesOnAlthoughItsOwnWritesPushOutVersions() {
        teams.may(OPERATOR, new Request.SetHistoryRule(new HistoryRule(name("config"), 1, 0)));
        Runnable all = () -> {
            for (int i = 0; i < 600; i++) {
                put("config/many/" + i);
            }
        };
        all.run();
        Moment to = Moment.ofRevision(machine.revision());
        List<String> wanted = tree();
        all.run();
        long base = machine.revision();

        Reply.RollbackPlan first = plan(new Request.PlanRollback(name("config"), to, null, false));
        assertEquals(List.of(500, 600, 2), List.of(first.inFirst(), first.changes(), first.transactions()));
        teams.may(A, Rollbacks.transaction(first));
        teams.may(A, Rollbacks.transaction(plan(new Request.PlanRollback(name("config"), to, base, true))));

        assertEquals(wanted, tree());
    }

    @Test
    void aRestoredBackupGoesBackToItsOldRevisions() {
        put("config/a/changed");
        machine.riseTo(1_000_000);
        machine.become(
                StateMachine.restore(TestCell.CELL, 1, TestCell.records(machine).iterator()));
        teams.cell.apply(new Command.SetTime(2_000));
        teams.may(A, new Request.OpenSession(Teams.session(A), "", 1_000, Map.of()));
        teams.may(OPERATOR, new Request.OpenSession(Teams.session(OPERATOR), "", 1_000, Map.of()));
        put("config/a/same");

        assertEquals(List.of("update changed", "update same"), rollBack("config", good));

        assertEquals(goodTree, tree());
    }
}
