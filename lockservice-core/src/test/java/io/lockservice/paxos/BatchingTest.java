package io.lockservice.paxos;

import static io.lockservice.settings.Setting.PAXOS_BATCH_BYTES;
import static io.lockservice.settings.Setting.PAXOS_GATHER_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.settings.Settings;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When commands get a slot. */
class BatchingTest {
    private static final long MS = 1_000_000;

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

    @Test
    void theNextSlotWaitsForAsManyCommandsAsTheLastOneHad() {
        chooseSlot(1, 2, MS);
        assertEquals(List.of(1), commandsOfSlots());
        assertEquals(0, cell.count(PaxosMessage.Heartbeat.class), "the next slot will tell what was chosen");
        leader.propose("the first client again");
        assertEquals(List.of(1, 3), commandsOfSlots());
    }

    @ParameterizedTest(name = "after a slot of {0} ns for {1} ns")
    @CsvSource({"200000, 600000", "1000000, 3000000", "8000000, 3000000"})
    void itWaitsThreeTimesAsLongAsTheLastSlotTookButNotLongerThanTheSetting(long slotNanos, long waitNanos) {
        chooseSlot(1, 2, slotNanos);
        assertEquals(waitNanos, leader.paxos.leadership().nanosUntilBatchDue(cell.nowNanos));
        flushAfter(waitNanos - 1);
        assertEquals(List.of(1), commandsOfSlots());
        flushAfter(1);
        assertEquals(List.of(1, 2), commandsOfSlots());
    }

    @Test
    void manyCommandsDoNotWaitForMore() {
        chooseSlot(1, BatchDelay.ENOUGH_COMMANDS, MS);
        assertEquals(List.of(1, BatchDelay.ENOUGH_COMMANDS), commandsOfSlots());
    }

    @Test
    void aClientThatWritesAloneDoesNotWait() {
        chooseSlot(1, 0, MS);
        leader.propose("again");
        assertEquals(List.of(1, 1), commandsOfSlots());
    }

    @Test
    void aCommandAfterAQuietMomentDoesNotWait() {
        chooseSlot(5, 0, MS);
        flushAfter(3 * MS);
        leader.propose("late");
        assertEquals(List.of(5, 1), commandsOfSlots());
    }

    /** For example, one of them waits for the lock that the other one releases. */
    @Test
    void clientsThatDependOnEachOtherSeldomWait() {
        chooseSlot(1, 1, MS);
        flushAfter(3 * MS);
        cell.deliver();
        int slots = 1;
        for (chooseSlot(1, 1, MS); commandsOfSlots().size() == 2 && slots < 1_000; chooseSlot(1, 1, MS)) {
            slots += 2;
        }
        assertEquals(BatchDelay.SLOTS_WITHOUT, slots, 1, "slots until the next wait");
    }

    /** The clients that queue for a lock must not slow down its holder. */
    @Test
    void nobodyWaitsForCommandsThatAreNotUrgent() {
        leader.paxos.leadership().propose(new byte[1], false);
        chooseSlot(1, 0, MS);
        leader.propose("release");
        assertEquals(List.of(2, 1), commandsOfSlots());
    }

    @Test
    void theWaitCanBeTurnedOff() {
        PaxosFixture other = new PaxosFixture(3, Settings.DEFAULT.with(PAXOS_GATHER_MS, 0));
        PaxosFixture.Node itsLeader = other.elect();
        List.of("a", "b", "c").forEach(itsLeader::propose);
        other.nowNanos += MS;
        other.deliver();
        assertEquals(List.of("a", "b", "c"), itsLeader.applied());
    }

    /** Lets a slot with some commands take {@code nanos}, while {@code later} more of them arrive. */
    private void chooseSlot(int commands, int later, long nanos) {
        cell.sent.clear();
        for (int i = 0; i < commands; i++) {
            leader.paxos.leadership().propose(new byte[1], true);
        }
        flushAfter(0);
        for (int i = 0; i < later; i++) {
            leader.propose("later");
        }
        cell.nowNanos += nanos;
        cell.deliver();
    }

    private void flushAfter(long nanos) {
        cell.nowNanos += nanos;
        leader.paxos.leadership().flush(cell.nowNanos);
        leader.release();
    }

    private List<Integer> commandsOfSlots() {
        return cell.sent.stream()
                .map(PaxosFixture.Sent::message)
                .filter(PaxosMessage.Accept.class::isInstance)
                .distinct()
                .map(accept -> ((PaxosMessage.Accept) accept).value().commandCount())
                .toList();
    }

    @Test
    void aSlotHasOnlyAFewCommandsThatAreMuchWork() {
        PaxosFixture fixture = new PaxosFixture(3);
        PaxosFixture.Node elected = fixture.elect();
        for (int i = 0; i < 6; i++) {
            elected.paxos.leadership().propose(new byte[1], true, CommandQueue.BATCH_WORK / 2);
        }
        fixture.run(20);

        assertEquals(
                List.of(2, 2, 2),
                elected.chosen.stream()
                        .map(entry -> entry.value().commands().size())
                        .filter(size -> size > 0)
                        .toList());
    }
}
