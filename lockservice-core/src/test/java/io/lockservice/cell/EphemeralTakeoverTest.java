package io.lockservice.cell;

import static io.lockservice.cell.Teams.A;
import static io.lockservice.cell.Teams.B;
import static io.lockservice.cell.TestCell.assertFailed;
import static io.lockservice.cell.TestCell.content;
import static io.lockservice.cell.TestCell.name;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.HandleMode;
import io.lockservice.api.LockMode;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A restarted program keeps its ephemeral file. */
final class EphemeralTakeoverTest {

    private static final String RESTARTED = SessionOwner.id("again", A);

    private Teams teams = Teams.closed();

    private static Request ephemeral(Condition condition) {
        return new Request.WriteFile(name("member"), content("x"), condition, true, true);
    }

    private Reply afterRestart(Request request) {
        teams.may(A, new Request.OpenSession(RESTARTED, "", 10_000, Map.of()));
        Reply reply = teams.ask(new ClientCall(request, A, RESTARTED, null, null));
        StateInvariants.check(teams.cell.machine);
        return reply;
    }

    private @Nullable String owner() {
        return teams.cell.machine.state().namespace().at(name("member")).owner();
    }

    @Test
    void theFileGoesWithTheLastWriter() {
        teams.may(A, ephemeral(Condition.NONE));
        afterRestart(ephemeral(Condition.NONE));
        teams.expire(A);
        assertEquals(RESTARTED, owner());
        teams.cell.expire(RESTARTED);
        assertFalse(teams.cell.exists("member"));
    }

    @Test
    void aFileThatOnlyAHandleHasKeptIsTakenOverToo() {
        teams.may(A, ephemeral(Condition.NONE));
        teams.open(B, "member", HandleMode.READ);
        teams.expire(A);
        afterRestart(ephemeral(Condition.NONE));
        teams.expire(B);
        assertEquals(RESTARTED, owner());
    }

    @Test
    void aClaimAnotherPrincipalAPlainWriteAndAFailedTransactionLeaveTheOwner() {
        teams.may(A, ephemeral(Condition.NONE));
        assertFailed(ProblemCode.GENERATION_MISMATCH, afterRestart(ephemeral(new Condition(null, true, false))));
        assertFailed(ProblemCode.NODE_EXISTS, teams.ask(B, ephemeral(Condition.NONE)));
        assertFailed(
                ProblemCode.NO_SUCH_NODE,
                afterRestart(Teams.transaction(ephemeral(Condition.NONE), Teams.delete("missing", false))));
        afterRestart(Teams.write("member", "y"));
        assertEquals(Teams.session(A), owner());
    }

    @Test
    void theEndOfTheNewOwnerTakesNoLockFromTheFormerOne() {
        teams.may(A, ephemeral(Condition.NONE));
        Reply.Granted held = (Reply.Granted) teams.may(A, TestCell.acquire("member", LockMode.EXCLUSIVE, 0));
        afterRestart(ephemeral(Condition.NONE));
        teams.cell.expire(RESTARTED);
        assertNull(teams.cell.whyInvalid(held.grant().sequencer()));
    }

    @Test
    void aFileThatOnlyALockDelayHasKeptIsTakenOverToo() {
        teams.may(A, ephemeral(Condition.NONE));
        teams.may(A, TestCell.acquire("member", LockMode.EXCLUSIVE, 0).withLockDelayMs(1_000));
        teams.expire(A);
        afterRestart(ephemeral(Condition.NONE));
        assertEquals(RESTARTED, owner());
    }

    @Test
    void aPermanentFileStaysPermanent() {
        teams.may(A, Teams.write("member", "y"));
        afterRestart(ephemeral(Condition.NONE));
        assertNull(owner());
    }

    @Test
    void beforeTheFinishOfTheUpgradeTheOwnerStays() {
        teams = Teams.ofVersion(8);
        teams.may(A, ephemeral(Condition.NONE));
        afterRestart(ephemeral(Condition.NONE));
        assertEquals(Teams.session(A), owner());
    }
}
