package io.lockservice.cell;

import static io.lockservice.cell.Teams.A;
import static io.lockservice.cell.Teams.B;
import static io.lockservice.cell.TestCell.assertFailed;
import static io.lockservice.cell.TestCell.name;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.api.ClientCall;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.cell.command.ClusterVersion;
import io.lockservice.cell.command.Command;
import io.lockservice.request.ImplicitSession;
import io.lockservice.request.LockCaller;
import io.lockservice.request.SessionOrigin;
import io.lockservice.wire.Feature;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who may join the implicit session of a lock. */
final class LockCallersTest {
    private static final LockCaller FIRST = new LockCaller(LockMode.EXCLUSIVE, "eu", 5, "main");

    private final Teams teams = Teams.ofVersion(10);
    private int attempts;

    /** Each attempt comes from another address. */
    private Reply open(Map<String, String> metadata, @Nullable String host) {
        String id = SessionOwner.id(ImplicitSession.prefix(1) + ++attempts, A);
        return teams.ask(
                A,
                new Request.OpenSession(id, "ci", 1_000, SessionOrigin.stored(metadata, host, "10.0.0." + attempts)));
    }

    private void finishUpgrade() {
        teams.cell.apply(new Command.RaiseLevel(ClusterVersion.of(Feature.COMPARED_CALLERS.version())));
    }

    private void onlyARetryJoins(Reply opened) {
        long revision = teams.cell.machine.revision();
        for (LockCaller other : List.of(
                new LockCaller(LockMode.SHARED, "eu", 5, "main"),
                new LockCaller(LockMode.EXCLUSIVE, "us", 5, "main"),
                new LockCaller(LockMode.EXCLUSIVE, "", 5, "main"),
                new LockCaller(LockMode.EXCLUSIVE, "eu", 0, "main"),
                new LockCaller(LockMode.EXCLUSIVE, "eu", 5, "other"))) {
            assertFailed(ProblemCode.IDEMPOTENCY_MISMATCH, open(other.metadata(), "one"));
        }
        assertFailed(ProblemCode.IDEMPOTENCY_MISMATCH, open(FIRST.metadata(), "two"));
        assertFailed(ProblemCode.IDEMPOTENCY_MISMATCH, open(FIRST.metadata(), null));
        assertEquals(opened, open(FIRST.metadata(), "one"));
        assertEquals(revision, teams.cell.machine.revision());
    }

    @Test
    void callersAreComparedFromTheFinishOnEvenBeforeTheFirstHasItsLock() {
        Reply opened = open(FIRST.metadata(), "one");
        assertEquals(opened, open(FIRST.metadata(), "two"));

        finishUpgrade();

        onlyARetryJoins(opened);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSessionOfVersion10IsKnownByItsHoldOrWait(boolean waits) {
        if (waits) {
            teams.may(B, TestCell.acquire("job", LockMode.EXCLUSIVE, 0));
        }
        Reply.SessionOpened opened = (Reply.SessionOpened) open(Map.of(), "one");
        String traced = "eu\u001f" + "a".repeat(32);
        Request acquire =
                new Request.Acquire(name("job"), LockMode.EXCLUSIVE, 1, true, LockCreation.EPHEMERAL, traced, 5, null);
        teams.ask(new ClientCall(acquire, A, opened.session(), null, null, null, "main", null, false));

        finishUpgrade();

        onlyARetryJoins(opened);
    }

    @Test
    void aRetryMayAddItsHost() {
        finishUpgrade();

        assertEquals(open(FIRST.metadata(), null), open(FIRST.metadata(), "one"));
    }

    @Test
    void anInstanceMayBeRepeatedFromAnotherHost() {
        finishUpgrade();

        assertEquals(open(Map.of(), "one"), open(Map.of(), "two"));
    }
}
