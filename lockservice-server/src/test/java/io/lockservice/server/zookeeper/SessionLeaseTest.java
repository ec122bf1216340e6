package io.lockservice.server.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.server.ScriptedReplica;
import io.lockservice.server.zookeeper.wire.Disconnect;
import io.lockservice.server.zookeeper.wire.Reason;
import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import io.vertx.core.Vertx;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader confirms a lease at the time 0. Clients ping after a third of their timeout. */
final class SessionLeaseTest {
    private static final Vertx VERTX = Vertx.vertx();
    private static final Reply NO_LEADER = new Reply.Failed(new Problem(ProblemCode.NO_LEADER, "too late"));

    private final ScriptedReplica replica = new ScriptedReplica();
    private boolean leads;
    private long nowMs;

    @AfterAll
    static void close() {
        VERTX.close().await();
    }

    private static long leaseMs(int timeoutMs) {
        return SessionLease.leaseMs(timeoutMs, Settings.DEFAULT.with(Setting.ZOOKEEPER_MIN_SESSION_TIMEOUT_MS, 1_000));
    }

    private SessionLease open(int timeoutMs) {
        replica.keepSilent();
        ConnectionWaits waits = new ConnectionWaits(
                PortFixture.port(VERTX, replica), PortFixture.caller(replica, "10.0.0.7:1"), -1, Runnable::run);
        Handshake.Opened opened = new Handshake.Opened("s", leaseMs(timeoutMs), leaseMs(timeoutMs), 0, 0);
        return new SessionLease(waits, opened, () -> leads, () -> nowMs * 1_000_000, () -> {});
    }

    private ScriptedReplica.Asked ping(SessionLease lease, long atMs) {
        nowMs = atMs;
        lease.heard();
        return replica.next();
    }

    @ParameterizedTest
    @ValueSource(ints = {2_000, 3_000, 4_000, 30_000})
    void aReplicaThatIsCutOffLeavesTheClientMoreThanASecondToReconnect(int timeoutMs) {
        ScriptedReplica.Asked keepAlive = ping(open(timeoutMs), timeoutMs / 3);
        assertTrue(leaseMs(timeoutMs) - nowMs - keepAlive.timeoutMs() >= 1_250);
        Disconnect end =
                assertThrows(Disconnect.class, () -> keepAlive.answer().accept(ScriptedReplica.answer(NO_LEADER)));
        assertEquals(Reason.NO_LEADER, end.reason());
    }

    /** A request just before a keep-alive is due delays the ping to half of the timeout. An election takes less than 1.5 s. */
    @ParameterizedTest
    @ValueSource(ints = {6_000, 10_000, 30_000})
    void aUsualTimeoutWaitsForANewLeader(int timeoutMs) {
        assertTrue(ping(open(timeoutMs), timeoutMs / 2).timeoutMs() >= 2_500);
    }

    @Test
    void aLeaderThatIsOnlySlowAsksAgain() {
        leads = true;
        ping(open(2_000), 700).answer().accept(ScriptedReplica.answer(NO_LEADER));
        assertEquals(400, replica.next().timeoutMs());
    }

    @Test
    void aClientHearsNothingUnlessItsLeaseOutlastsItsPatience() {
        SessionLease lease = open(6_000);
        ScriptedReplica.Asked keepAlive = ping(lease, 2_999);
        assertTrue(lease.isSafe());
        nowMs = 3_000;
        assertFalse(lease.isSafe());

        nowMs = 5_000;
        keepAlive.answer().accept(ScriptedReplica.answer(new Reply.KeptAlive(7_000, 7_000, List.of(), 0)));
        assertTrue(lease.isSafe());
        nowMs = 5_999;
        assertFalse(lease.isSafe(), "the lease counts from the request, not from the answer");
    }
}
