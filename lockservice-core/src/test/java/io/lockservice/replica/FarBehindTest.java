package io.lockservice.replica;

import static io.lockservice.settings.Setting.CHECKPOINT_CATCH_UP_COMMANDS;
import static io.lockservice.settings.Setting.CLOCK_TICK_MS;
import static io.lockservice.settings.Setting.PAXOS_CHUNK_BYTES;
import static io.lockservice.settings.Setting.PAXOS_RETRANSMIT_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.log.DiskSpace;
import io.lockservice.log.LogRecord;
import io.lockservice.replica.scripted.ScriptedCell;
import io.lockservice.replica.scripted.ScriptedReplica;
import io.lockservice.transfer.TransferMessage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A replica that has missed commands fetches a fresh checkpoint if that costs less than the commands. */
@Tag("long")
class FarBehindTest {
    private static final int MANY = 400;

    private final ScriptedCell cell = new ScriptedCell(3);
    private final ScriptedReplica leader;
    private final ScriptedReplica donor;
    private final ScriptedReplica away;

    FarBehindTest() {
        cell.replicas()
                .forEach(each -> each.set(CHECKPOINT_CATCH_UP_COMMANDS, 50).set(PAXOS_CHUNK_BYTES, 1_024));
        // The log comes within milliseconds here, so a replica must ask again sooner.
        cell.replicas().forEach(each -> each.set(PAXOS_RETRANSMIT_MS, 20).set(CLOCK_TICK_MS, 2));
        cell.startAll();
        leader = cell.leader();
        donor = cell.replica(leader.id() % 3 + 1);
        away = cell.replica(donor.id() % 3 + 1);
    }

    @Test
    void itSkipsMostOfTheLogAndTheLeaderWritesNoCheckpoint() {
        miss(4 * MANY);
        returnAndCatchUp();

        assertEquals(1, donor.disk().checkpointSlots().size());
        assertEquals(donor.disk().checkpointSlots(), away.disk().checkpointSlots());
        assertEquals(List.of(), leader.disk().checkpointSlots());
        long entries = away.disk().journal().stream()
                .filter(LogRecord.Accepted.class::isInstance)
                .count();
        assertTrue(entries < 2 * MANY, entries + " entries were learned");
    }

    @Test
    void itLearnsTheMembersThatChangedInTheSkippedLog() {
        away.kill();
        cell.newcomer(4).start();
        assertEquals(new Reply.Done(), leader.call(new Request.AddReplica(4, "host-4", 1, 1)));
        miss(MANY);
        returnAndCatchUp();

        assertTrue(hasSkipped());
        assertEquals(leader.running().configuration(), away.running().configuration());
    }

    @Test
    void aFewCommandsComeFromTheLog() {
        miss(40);
        expectTheLogOnly();
    }

    @Test
    void manyCommandsComeFromTheLogIfTheStateIsLarger() {
        for (int i = 0; i < 10; i++) {
            leader.write("large-" + i, new byte[100_000]);
        }
        cell.run(1_000);
        miss(MANY);
        expectTheLogOnly();
    }

    @Test
    void aReplicaWithLittleDiskSpaceFetchesNothing() {
        miss(MANY);
        away.start();
        away.give(new Input.DiskRoomChanged(DiskSpace.LOW));
        catchUp();
        assertFalse(hasSkipped());
    }

    @Test
    void theLogGoesOnIfTheDonorFallsSilent() {
        miss(MANY);
        List<Message> lost = new ArrayList<>();
        cell.deliverOnly(sent -> !(sent.message() instanceof Message.Transferring file
                && file.message() instanceof TransferMessage.Fetched
                && lost.add(file)));
        returnAndCatchUp();

        assertEquals(3, lost.size(), "the tries of one transfer");
        assertFalse(hasSkipped());
    }

    @Test
    void theLogGoesOnIfTheDonorCannotReadItsCheckpoint() {
        miss(4 * MANY);
        donor.give(new Input.CheckpointWanted());
        cell.runUntil(() -> !donor.disk().checkpointSlots().isEmpty());
        donor.disk().damageNewestCheckpoint();
        returnAndCatchUp();

        assertFalse(hasSkipped());
    }

    @Test
    void theDonorKeepsItsLogAndItsRegularCheckpoints() {
        for (int count = 1; count <= 2; count++) {
            write(1);
            donor.give(new Input.CheckpointWanted());
            cell.run(100);
        }
        List<Long> regular = donor.disk().checkpointSlots();
        miss(4 * MANY);
        returnAndCatchUp();

        assertTrue(hasSkipped());
        assertEquals(regular, donor.disk().checkpointSlots().subList(0, 2));
        assertTrue(donor.disk().journal().stream()
                .anyMatch(record -> record instanceof LogRecord.Accepted accepted
                        && accepted.entry().slot() == regular.get(0) + 1));
    }

    @Test
    void aDonorWithoutSpareRoomWritesNothing() {
        donor.give(new Input.SpareRoomChanged(false));
        miss(MANY);
        expectTheLogOnly();
    }

    @Test
    void aReplicaThatFallsBehindAgainAtOnceUsesTheLog() {
        miss(MANY);
        returnAndCatchUp();
        List<Long> fetched = away.disk().checkpointSlots();
        cell.run(15_000);
        cell.separate(away.id());
        write(3 * MANY);
        cell.deliverAll();
        catchUp();
        assertEquals(fetched, away.disk().checkpointSlots());
    }

    @Test
    void aDonorPausesBetweenCheckpointsForPeers() {
        miss(MANY);
        returnAndCatchUp();
        List<Long> first = donor.disk().checkpointSlots();
        miss(2 * MANY);
        returnAndCatchUp();
        assertEquals(1, first.size());
        assertEquals(first, donor.disk().checkpointSlots());
    }

    private void expectTheLogOnly() {
        returnAndCatchUp();
        assertEquals(List.of(), donor.disk().checkpointSlots());
        assertFalse(hasSkipped());
    }

    private boolean hasSkipped() {
        return away.disk().journal().stream().anyMatch(LogRecord.Installed.class::isInstance);
    }

    private void miss(int writes) {
        away.kill();
        write(writes);
    }

    private void write(int writes) {
        for (int i = 0; i < writes; i++) {
            leader.write("color", "blue " + i);
        }
    }

    private void returnAndCatchUp() {
        away.start();
        catchUp();
    }

    private void catchUp() {
        cell.runUntil(() -> away.running().status().appliedSlot()
                == leader.running().status().appliedSlot());
        assertEquals(leader.running().digest(), away.running().digest());
    }
}
