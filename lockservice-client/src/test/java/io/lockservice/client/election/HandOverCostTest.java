package io.lockservice.client.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.ClientFixture;
import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.observe.ClientObserver;
import io.lockservice.client.virtual.DirectExecutor;
import io.lockservice.client.virtual.VirtualTime;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the slots of a hand-over. The threads of the latches never run a task, so a hand-over that needs one fails. */
class HandOverCostTest {
    private static final String NAME = "/ls/local/leader";

    private final ClientFixture fixture = new ClientFixture();
    private final LockServiceClient first = client(0);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLatchHandsOverInOneSlotAndWithoutThreads(boolean closesClient) {
        LeaderLatch leader = latch(first);
        Leadership leadership = fixture.now(leader.whenLeader());
        Future<Leadership> next = latch(client(0)).whenLeader();
        assertEquals(1, slotsOf(closesClient ? first::shutdown : leader::shutdown));
        assertFalse(leadership.isLeader());
        assertTrue(ClientFixture.result(next).isLeader());
    }

    @Test
    void anElectionHandsOverInOneSlotAndItsLockCountsAsReleased() {
        List<String> told = new ArrayList<>();
        LockServiceClient client = client(Integer.MAX_VALUE);
        client.observers().add(new ClientObserver() {
            @Override
            public void lockEnded(String name, long nanos, boolean lost) {
                told.add(lost ? "lost" : "released");
            }
        });
        LeaderElection leader = LeaderElection.candidate(client, NAME, new Candidate() {
            @Override
            public void elected(Leadership leadership) {
                told.add("elected");
            }

            @Override
            public void revoked() {
                told.add("revoked");
            }
        });
        fixture.time.advanceMs(100);
        Future<Leadership> next = latch(first).whenLeader();
        assertEquals(1, slotsOf(leader::shutdown));
        assertEquals(List.of("elected", "revoked", "released"), told);
        assertTrue(ClientFixture.result(next).isLeader());
    }

    @Test
    void aWaitingCandidateLeavesInOneSlot() {
        fixture.now(latch(first).whenLeader());
        assertEquals(1, slotsOf(latch(client(0))::shutdown));
        assertEquals(List.of(), fixture.cell.waiters(NAME));
    }

    @Test
    void aLatchWithAListenerShowsNoLeadershipThatTheListenerMayMiss() {
        LeaderLatch latch = latch(first);
        latch.addListener(new LatchListener() {
            @Override
            public void isLeader(Leadership leadership) {}

            @Override
            public void notLeader() {}
        });
        Future<Leadership> waiting = latch.whenLeader();
        fixture.time.advanceMs(100);
        assertEquals("s1", fixture.cell.holder(NAME));
        assertFalse(waiting.isComplete() || latch.hasLeadership());
    }

    private long slotsOf(Supplier<Future<Void>> closing) {
        fixture.time.advanceMs(100);
        long before = fixture.cell.slots();
        fixture.now(closing.get());
        return fixture.cell.slots() - before;
    }

    /** A client of which each thread runs only that many tasks. */
    private LockServiceClient client(int tasks) {
        VirtualTime.Machine machine = fixture.time.machine();
        machine.threads(() -> new DirectExecutor(tasks));
        return fixture.client(machine, ClientOptions.of(ClientFixture.A));
    }

    private static LeaderLatch latch(LockServiceClient client) {
        LeaderLatch latch = LeaderLatch.of(client, NAME, ElectionOptions.named("candidate"));
        latch.start();
        return latch;
    }
}
