package io.lockservice.paxos;

import static io.lockservice.settings.Setting.PAXOS_BATCH_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** When commands get a slot. */
class BatchingTest {
    private final PaxosFixture cell = new PaxosFixture(3);
    private final PaxosFixture.Node leader = cell.elect();

    @Test
    void aSingleCommandIsProposedAtOnce() {
        cell.sent.clear();
        leader.propose("alone");
        assertEquals(List.of(1), commandsOfSlots());
    }

    @Test
    void commandsGatherUntilTheOpenSlotIsChosen() {
        cell.sent.clear();
        List.of("a", "b", "c", "d").forEach(leader::propose);
        assertEquals(List.of(1), commandsOfSlots());
        cell.deliver();
        assertEquals(List.of(1, 3), commandsOfSlots());
        assertEquals(List.of("a", "b", "c", "d"), leader.applied());
    }

    /** Otherwise they would wait for a whole round trip between distant replicas. */
    @Test
    void commandsGatherForOneTickAtMost() {
        cell.sent.clear();
        cell.deliverOnly(sent -> !(sent.message() instanceof PaxosMessage.Accepted));
        List.of("a", "b", "c").forEach(leader::propose);
        cell.run(10);
        assertEquals(List.of(1, 2), commandsOfSlots());
    }

    @Test
    void aFullBatchDoesNotWait() {
        cell.sent.clear();
        leader.propose("a");
        leader.propose("b".repeat(cell.settings.getInt(PAXOS_BATCH_BYTES)));
        assertEquals(List.of(1, 1), commandsOfSlots());
    }

    @Test
    void slotsThatFollowEachOtherCloselyNeedNoAnnouncements() {
        cell.sent.clear();
        for (int i = 0; i < 100; i++) {
            cell.nowNanos += 500_000;
            leader.propose("c" + i);
            cell.deliver();
        }
        assertEquals(100, leader.applied().size());
        assertTrue(cell.count(PaxosMessage.Heartbeat.class) <= 2, "only the first slot may be announced");
    }

    private List<Integer> commandsOfSlots() {
        return cell.sent.stream()
                .map(PaxosFixture.Sent::message)
                .filter(PaxosMessage.Accept.class::isInstance)
                .distinct()
                .map(accept -> ((PaxosMessage.Accept) accept).value().commandCount())
                .toList();
    }
}
