package io.lockservice.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.command.Command;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A delayed close or a long lease ends near its time, and never earlier, however often the leader changes. */
final class LongTimersTest {
    private static final long HOUR_MS = 3_600_000;
    private static final long LEASE_MS = 100_000;

    private final LeadingAlone leader = new LeadingAlone();

    @ParameterizedTest(name = "by a close: {0}")
    @ValueSource(booleans = {true, false})
    void aHoldOfTwentyHoursOutlivesFortyLeaders(boolean closes) {
        leader.open("s", closes ? 12_000 : 20 * HOUR_MS);
        if (closes) {
            close(20 * HOUR_MS);
        }
        for (int i = 0; i < 40; i++) {
            leader.restMs(HOUR_MS / 2 - 1_000);
            leader.changeLeader();
        }
        leader.restMs(39_000);
        assertTrue(isAlive());
        leader.restMs(41 * 5_000);
        assertFalse(isAlive());
    }

    @Test
    void aSecondCloseOnlyBringsTheEndForward() {
        leader.open("s", 12_000);
        close(60_000);
        leader.restMs(21_000);
        close(50_000);
        leader.changeLeader();
        assertEndsAfter(40_000);
    }

    @Test
    void aNoteOfTheLeaseDoesNotShortenACloseThatOvertakesIt() {
        leader.open("s", LEASE_MS);
        leader.restMs(50_000);
        leader.hold();
        close(200_000);
        leader.restMs(5_000);
        leader.choose(2);
        leader.loseLog();
        assertEndsAfter(200_000);
    }

    @Test
    void aKeepAliveIsAnsweredOnlyOnceTheNextLeaderWouldGiveTheFullLease() {
        leader.open("s", LEASE_MS);
        leader.restMs(61_000);
        leader.hold();
        long keepAlive = keepAlive(0);
        leader.restMs(1_000);
        assertFalse(leader.answers().containsKey(keepAlive));
        leader.choose(1);
        assertEquals(
                LEASE_MS,
                assertInstanceOf(Reply.KeptAlive.class, leader.reply(keepAlive)).remainingMs());
        leader.loseLog();
        assertEndsAfter(LEASE_MS);
    }

    @Test
    void aKeepAliveAlsoWaitsForANoteThatIsNotChosenYet() {
        leader.open("s", LEASE_MS);
        leader.hold();
        leader.restMs(31_000);
        long keepAlive = keepAlive(0);
        leader.choose(1);
        assertFalse(leader.answers().containsKey(keepAlive));
        leader.choose(1);
        assertInstanceOf(Reply.KeptAlive.class, leader.reply(keepAlive));
    }

    @Test
    void aKeepAliveAtTheNextLeaderGivesTheFullLeaseEvenIfTheLogWasFull() {
        leader.open("s", LEASE_MS);
        leader.restMs(61_000);
        leader.changeLeader();
        leader.full(true);
        long keepAlive = keepAlive(0);
        leader.restMs(1_000);
        leader.full(false);
        leader.restMs(1_000);
        assertInstanceOf(Reply.KeptAlive.class, leader.reply(keepAlive));
        leader.changeLeader();
        assertEndsAfter(LEASE_MS);
    }

    @Test
    void aGrantPromisesNoMoreThanTheNextLeaderWouldGive() {
        leader.open("s", LEASE_MS);
        leader.restMs(61_000);
        leader.hold();
        Name lock = Name.root(LeadingAlone.CELL).child("lock");
        Request acquire = new Request.Acquire(lock, LockMode.EXCLUSIVE, 0, false, LockCreation.EPHEMERAL, "");
        long call = leader.call(ClientCall.of(acquire, "s"));
        keepAlive(0);
        leader.choose(1);
        assertEquals(
                40_001,
                assertInstanceOf(Reply.Granted.class, leader.reply(call)).leaseRemainingMs());
    }

    @Test
    void aClientHasTimeToFindTheNextLeader() {
        leader.open("s", LEASE_MS);
        leader.restMs(LEASE_MS - 1_000);
        leader.changeLeader();
        assertEndsAfter(15_000);
    }

    @Test
    void clientsThatRenewAndShortLeasesCauseNoWrites() {
        leader.open("s", HOUR_MS);
        leader.open("short", 30_000);
        leader.hold();
        leader.restMs(29_000);
        keepAlive(60_000);
        leader.restMs(1_000);
        leader.restMs(59_000);
        assertEquals(
                List.of(),
                leader.log().stream()
                        .filter(each -> !(each instanceof Command.ExpireSessions))
                        .toList());
    }

    @Test
    void manyTimersTakeSeveralCommands() {
        IntStream.range(0, 2_500).forEach(i -> leader.open("s" + i, LEASE_MS));
        leader.restMs(70_000);
        leader.changeLeader();
        leader.restMs(29_000);
        assertEquals(2_500, leader.state().sessions().size());
        leader.restMs(12_000);
        assertEquals(0, leader.state().sessions().size());
    }

    private void close(long afterMs) {
        leader.call(ClientCall.of(new Request.CloseSession("s", afterMs)));
    }

    private long keepAlive(long waitMs) {
        return leader.call(ClientCall.of(new Request.KeepAlive("s", waitMs, Request.KeepAlive.NO_ACK)));
    }

    private boolean isAlive() {
        return leader.state().isAlive("s");
    }

    private void assertEndsAfter(long ms) {
        leader.restMs(ms - 1_000);
        assertTrue(isAlive(), "it ends too early");
        leader.restMs(2_000);
        assertFalse(isAlive(), "it ends too late");
    }
}
