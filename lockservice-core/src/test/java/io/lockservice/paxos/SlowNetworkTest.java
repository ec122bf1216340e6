package io.lockservice.paxos;

import static io.lockservice.settings.Setting.PAXOS_BATCH_BYTES;
import static io.lockservice.settings.Setting.PAXOS_PIPELINE_SLOTS;
import static io.lockservice.settings.Setting.PAXOS_RETRANSMIT_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.settings.Settings;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SlowNetworkTest {
    private static final int SLOTS = Settings.DEFAULT.getInt(PAXOS_PIPELINE_SLOTS);

    private final PaxosFixture cell = new PaxosFixture(3);
    private final ArrayDeque<PaxosFixture.Sent> underWay = new ArrayDeque<>();
    private final Set<PaxosFixture.Sent> arriving = new HashSet<>();

    /** A pipeline of large values takes longer than the time after which a lost message is repeated. */
    @Test
    void valuesThatAreStillInTransitAreNotSentAgain() {
        PaxosFixture.Node leader = cell.elect();
        cell.run(500);
        long before = cell.count(PaxosMessage.Accept.class);
        cell.deliverOnly(this::hasArrived);
        for (int i = 0; i < SLOTS; i++) {
            assertTrue(leader.propose("x".repeat(Settings.DEFAULT.getInt(PAXOS_BATCH_BYTES))));
        }
        for (int i = 0; i < SLOTS; i++) {
            cell.run(100);
            arriveAtBoth();
        }
        cell.run(100);
        assertEquals(SLOTS, leader.applied().size());
        assertEquals(2L * SLOTS, cell.count(PaxosMessage.Accept.class) - before);
    }

    /** The hole is seen as soon as nothing else is on its way. */
    @Test
    void lostValuesAreSentAgain() {
        PaxosFixture.Node leader = cell.elect();
        cell.run(500);
        cell.deliverOnly(sent -> !(sent.message() instanceof PaxosMessage.Accept));
        assertTrue(leader.propose("lost"));
        cell.deliver();
        cell.deliverOnly(sent -> true);
        assertTrue(leader.propose("not lost"));
        cell.run(2 * Settings.DEFAULT.get(PAXOS_RETRANSMIT_MS) + 20);
        assertEquals(2, leader.applied().size());
    }

    private boolean hasArrived(PaxosFixture.Sent sent) {
        if (!(sent.message() instanceof PaxosMessage.Accept) || arriving.remove(sent)) {
            return true;
        }
        underWay.add(sent);
        return false;
    }

    private void arriveAtBoth() {
        for (int i = 0; i < 2 && !underWay.isEmpty(); i++) {
            PaxosFixture.Sent next = underWay.remove();
            arriving.add(next);
            cell.network.add(next);
        }
    }
}
