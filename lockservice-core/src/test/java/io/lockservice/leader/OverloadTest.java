package io.lockservice.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.cell.command.Command;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An overloaded leader ends no session too early. */
class OverloadTest {
    private static final long LEASE_MS = 10_000;

    private final LeadingAlone leader = new LeadingAlone();

    @BeforeEach
    void openSession() {
        leader.open("s", LEASE_MS);
    }

    /** A session must not end because a busy leader has read its keep-alive too late. */
    @Test
    void leasesAreExtendedByTheTimeThatTheLeaderWasHeldUp() {
        leader.passMs(5_000);
        leader.stallMs(20_000);
        leader.passMs(4_900);
        assertTrue(leader.state().isAlive("s"), "its keep-alive may have come meanwhile");
        leader.passMs(300);
        assertFalse(leader.state().isAlive("s"));
    }

    @Test
    void repeatedStallsDoNotExtendLeasesForEver() {
        for (int i = 0; i < 21; i++) {
            leader.stallMs(300);
            leader.passMs(500);
        }
        assertFalse(leader.state().isAlive("s"), "ten and a half of seventeen seconds counted");
    }

    @Test
    void aKeepAliveAfterAStallDoesNotExtendTheLeaseTwice() {
        leader.stallMs(8_000);
        assertEquals(new Reply.KeptAlive(LEASE_MS, LEASE_MS, List.of(), 0), keepAlive());
        leader.passMs(LEASE_MS + 200);
        assertFalse(leader.state().isAlive("s"));
    }

    @Test
    void aKeepAliveIsAnsweredWhileHalfOfTheLeaseKnownToTheClientIsLeft() {
        leader.stallMs(300);
        leader.passMs(3_000);
        long call = leader.call(ClientCall.of(new Request.KeepAlive("s", 60_000, 0)));
        leader.passMs(1_000);
        assertFalse(leader.answers().containsKey(call));
        leader.passMs(200);
        assertTrue(leader.answers().containsKey(call), "4,500 ms after it was told of 10,000");
    }

    @Test
    void aStalledLeaderDoesNotGrantALockAfterTheWaitTime() {
        Name lock = Name.root(LeadingAlone.CELL).child("lock");
        leader.open("holder", 60_000);
        leader.open("waiter", 60_000);
        leader.call(acquire(lock, "holder", 0));
        long waits = leader.call(acquire(lock, "waiter", 2_000));
        leader.stallMs(12_000);
        leader.call(ClientCall.of(new Request.Release(lock), "holder"));
        assertNull(leader.state().held(lock, "waiter"));
        assertInstanceOf(Reply.Failed.class, leader.reply(waits));
    }

    @Test
    void leasesThatALeaderOfAnEarlierVersionMadeLongerAreKept() {
        leader.apply(new Command.StretchLeases(leader.state().epoch(), true));
        leader.changeLeader();
        leader.passMs(5 * LEASE_MS - 100);
        assertTrue(leader.state().isAlive("s"));
        leader.passMs(400);
        assertFalse(leader.state().isAlive("s"));
        leader.passMs(1_000);
        assertFalse(leader.state().areLeasesStretched(), "all of those leases have run out");
    }

    @Test
    void aRetryOfAnExecutedWriteIsNotRefusedAsNotDone() {
        ClientCall write = ClientCall.of(new Request.WriteFile(
                Name.root(LeadingAlone.CELL).child("f"), Content.EMPTY, Condition.NONE, false, false));
        long call = leader.call(write);
        Reply first = leader.reply(call);
        leader.changeLeader();
        leader.answers().remove(call);
        leader.full(true);
        leader.repeat(call, write);
        assertNull(leader.answers().get(call), "it will be asked again");
        leader.full(false);
        leader.repeat(call, write);
        assertEquals(first, leader.reply(call));
    }

    @Test
    void aCallRefusedForLackOfSpaceStaysRefused() {
        ClientCall write = ClientCall.of(new Request.WriteFile(
                Name.root(LeadingAlone.CELL).child("f"), Content.EMPTY, Condition.NONE, false, false));
        leader.full(true);
        long call = leader.call(write);
        assertInstanceOf(Reply.Failed.class, leader.reply(call));
        leader.full(false);
        leader.repeat(call, write);
        assertInstanceOf(Reply.Failed.class, leader.reply(call));
    }

    private Reply keepAlive() {
        return leader.reply(leader.call(ClientCall.of(new Request.KeepAlive("s", 0, 0))));
    }

    private static ClientCall acquire(Name lock, String session, long waitMs) {
        return ClientCall.of(
                new Request.Acquire(lock, LockMode.EXCLUSIVE, waitMs, false, LockCreation.EPHEMERAL, ""), session);
    }
}
