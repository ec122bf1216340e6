package io.lockservice.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.leader.session.KeepAlives;
import io.lockservice.leader.session.Leases;
import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader that is behind refuses new sessions, and keeps those that it has. */
final class SessionLoadTest {
    private static final long LEASE_MS = 12_000;

    /** Each session sends a pair of keep-alives every six seconds. */
    private static final int SURE_SESSIONS = 120;

    private static final long LATE_MS = 90;

    private final LeadingAlone leader =
            new LeadingAlone(Settings.DEFAULT.with(Setting.CALLS_SURE_KEEP_ALIVES, SURE_SESSIONS / 6));
    private int sessions;

    private long ask(String principal) {
        String id = SessionOwner.id("s" + sessions++, ClientCall.nameOf(principal));
        return leader.call(
                new ClientCall(new Request.OpenSession(id, "", LEASE_MS, Map.of()), principal, null, null, null));
    }

    private boolean opens(String principal) {
        if (leader.reply(ask(principal)) instanceof Reply.Failed failed) {
            assertEquals(ProblemCode.OVERLOADED, failed.problem().code());
            return false;
        }
        return true;
    }

    private int openAll() {
        int opened = 0;
        while (opens("b")) {
            opened++;
        }
        return opened;
    }

    @Test
    void theLoadGrowsOnlyWhileStepsAreOnTime() {
        leader.stepMs(2_000, LATE_MS);
        assertEquals(SURE_SESSIONS, openAll());
        leader.stepMs(2_000, LATE_MS);
        assertEquals(0, openAll());

        leader.stepMs(5_000, 0);
        assertEquals(SURE_SESSIONS / 4, openAll(), "time in which nobody asks is not saved up");
    }

    @ParameterizedTest
    @CsvSource({"12000, 1200, 120", "40000, 360, 400", "60000, 240, 600"})
    void aSessionCountsFourKeepAlivesInALease(long leaseMs, long inAnHour, int admitted) {
        assertEquals(inAnHour, Leases.loadOf(leaseMs));
        for (int i = 0; i <= admitted; i++) {
            leader.call(ClientCall.of(new Request.OpenSession("s" + i, "", leaseMs, Map.of())));
        }

        assertEquals(admitted, leader.state().sessionCount());
    }

    @Test
    void aLongLeaseCountsAKeepAliveEveryTwentySeconds() {
        assertEquals(3_600 / 20, Leases.loadOf(600_000));
    }

    @Test
    void sessionsOnTheirWayCount() {
        leader.hold();
        for (int i = 0; i < 2 * SURE_SESSIONS; i++) {
            ask("b");
        }
        assertEquals(SURE_SESSIONS, leader.log().size());
    }

    @Test
    void oneTeamCannotKeepOutAnotherOrTheOperators() {
        openAll();
        assertTrue(opens("a"));
        assertTrue(opens(ClientCall.operator("o")));
        assertFalse(opens(ClientCall.ANONYMOUS));
    }

    @Test
    void leasesRunMoreSlowlyWhileTheLeaderIsBehindButStillEnd() {
        openAll();
        assertTrue(opens("a"));
        leader.stepMs(4 * LEASE_MS, LATE_MS);
        assertEquals(SURE_SESSIONS + 1, leader.state().sessionCount());

        leader.stepMs(LEASE_MS + 1_000, LATE_MS);
        assertEquals(0, leader.state().sessionCount());
        assertTrue(opens("b"));
    }

    @Test
    void theLeasesOfFewSessionsKeepTheirSpeed() {
        assertTrue(opens("a"));
        leader.stepMs(LEASE_MS + 1_000, LATE_MS);
        assertEquals(0, leader.state().sessionCount());
    }

    @Test
    void aNewLeaderKeepsAllSessionsAndTakesNoMoreAtFirst() {
        openAll();
        leader.stepMs(5_000, 0);
        int all = SURE_SESSIONS + openAll();
        leader.changeLeader();
        leader.stepMs(100, 0);
        assertEquals(0, openAll());
        assertEquals(all, leader.state().sessionCount());
    }

    @Test
    void aFurtherKeepAliveOfASessionEndsTheOldest() {
        leader.open("s");
        ClientCall keepAlive = ClientCall.of(new Request.KeepAlive("s", 10_000, 0));
        long oldest = leader.call(keepAlive);
        for (int i = 1; i < KeepAlives.WAITING_IN_A_SESSION; i++) {
            leader.call(keepAlive);
        }
        assertFalse(leader.answers().containsKey(oldest));

        leader.call(keepAlive);
        assertTrue(leader.reply(oldest) instanceof Reply.KeptAlive);
        assertFalse(leader.answers().containsKey(oldest + 1));
    }
}
