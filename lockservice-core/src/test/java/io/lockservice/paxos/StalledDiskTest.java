package io.lockservice.paxos;

import static io.lockservice.settings.Setting.CLOCK_DRIFT_PERCENT;
import static io.lockservice.settings.Setting.HTTP_MAX_BODY_BYTES;
import static io.lockservice.settings.Setting.PAXOS_BATCH_BYTES;
import static io.lockservice.settings.Setting.PAXOS_CHUNK_BYTES;
import static io.lockservice.settings.Setting.PAXOS_PIPELINE_SLOTS;
import static io.lockservice.settings.Setting.PAXOS_QUEUED_BYTES;
import static io.lockservice.settings.Setting.PAXOS_WINDOW_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.settings.Settings;
import org.junit.jupiter.api.Test;

class StalledDiskTest {
    private static final int COMMAND_BYTES = 10_000;
    private static final long MAX_BYTES = Leadership.MIN_UNSYNCED_BYTES + 4 * COMMAND_BYTES;
    private static final Settings SMALL = Settings.DEFAULT
            .with(CLOCK_DRIFT_PERCENT, 1)
            .with(HTTP_MAX_BODY_BYTES, 1 << 18)
            .with(PAXOS_PIPELINE_SLOTS, 2)
            .with(PAXOS_BATCH_BYTES, COMMAND_BYTES)
            .with(PAXOS_CHUNK_BYTES, 100_000)
            .with(PAXOS_WINDOW_BYTES, 1 << 18)
            .with(PAXOS_QUEUED_BYTES, 1 << 18);

    private final PaxosFixture cell = new PaxosFixture(3, SMALL);

    @Test
    void aFollowerWhoseDiskStallsKeepsALimitedAmountInMemory() {
        PaxosFixture.Node leader = cell.elect();
        PaxosFixture.Node slow = cell.other((id, node) -> node != leader);
        slow.holdJournal = true;
        for (int i = 0; i < 300; i++) {
            assertTrue(leader.propose(command(i)));
            cell.run(10);
        }
        assertEquals(300, leader.applied().size());
        assertTrue(slow.unsyncedBytes() < MAX_BYTES, slow.unsyncedBytes() + " bytes wait for the disk");

        slow.holdJournal = false;
        cell.run(5_000);
        assertEquals(leader.applied(), slow.applied());
        assertTrue(leader.leading);
    }

    @Test
    void aLeaderHandsOverWhenTooMuchWaitsForItsDisk() {
        PaxosFixture.Node leader = cell.elect();
        leader.holdJournal = true;
        for (int i = 0; i < 300 && leader.leading; i++) {
            leader.propose(command(i));
            cell.run(10);
        }
        assertFalse(leader.leading);
        PaxosFixture.Node successor = cell.elect();
        assertNotEquals(leader.id, successor.id);
        assertTrue(leader.unsyncedBytes() < MAX_BYTES, leader.unsyncedBytes() + " bytes wait for the disk");
        assertTrue(successor.propose("goes on"));
        cell.run(10);
        assertEquals("goes on", successor.applied().get(successor.applied().size() - 1));
    }

    /** An election would need the disks that stall, so nobody would serve reads and keep-alives meanwhile. */
    @Test
    void aLeaderStaysAndKeepsALimitedAmountInMemoryIfTheOthersCannotDecideWithoutIt() {
        PaxosFixture.Node leader = cell.elect();
        PaxosFixture.Node slow = cell.other((id, node) -> node != leader);
        leader.holdJournal = true;
        for (int i = 0; leader.unsyncedBytes() <= Leadership.MIN_UNSYNCED_BYTES - COMMAND_BYTES; i++) {
            assertTrue(leader.propose(command(i)));
            cell.run(10);
        }
        slow.holdJournal = true;
        for (int i = 0; i < 20; i++) {
            assertTrue(leader.propose(command(i)));
            cell.run(500);
        }
        assertTrue(leader.leading);
        assertTrue(leader.unsyncedBytes() > Leadership.MIN_UNSYNCED_BYTES);
        assertTrue(leader.unsyncedBytes() < MAX_BYTES, leader.unsyncedBytes() + " bytes wait for the disk");

        slow.holdJournal = false;
        cell.run(1_000);
        assertFalse(leader.leading);
        assertNotEquals(leader.id, cell.elect().id);
    }

    @Test
    void aSingleReplicaWhoseDiskStallsAcceptsNoMoreThanItsQueueHolds() {
        PaxosFixture alone = new PaxosFixture(1, SMALL);
        PaxosFixture.Node leader = alone.elect();
        leader.holdJournal = true;
        int taken = 0;
        while (leader.propose(command(taken))) {
            taken++;
            alone.run(10);
        }
        assertTrue(leader.unsyncedBytes() < MAX_BYTES);
        leader.holdJournal = false;
        alone.run(1_000);
        assertEquals(taken, leader.applied().size());
    }

    /** Slow disks must not cause one election after another. */
    @Test
    void aCandidateWithASlowDiskIsElectedInTheEnd() {
        cell.crash(2);
        cell.deliverOnly(message -> !(message.from() == 3 && message.message() instanceof PaxosMessage.Probe));
        PaxosFixture.Node slow = cell.node(1);
        slow.holdJournal = true;
        for (int sync = 0; sync < 5 && !slow.leading; sync++) {
            int begunBefore = slow.held.size();
            cell.run(1_500);
            for (int i = 0; i < begunBefore; i++) {
                slow.held.remove().run();
            }
            cell.deliver();
        }
        assertTrue(slow.leading);
    }

    private static String command(int number) {
        return number + "x".repeat(COMMAND_BYTES - 10);
    }
}
