package io.lockservice.checkpoint;

import static io.lockservice.settings.Setting.CHECKPOINT_LOG_BYTES;
import static io.lockservice.settings.Setting.CHECKPOINT_SLOTS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.check.InvariantViolation;
import io.lockservice.log.CheckpointName;
import io.lockservice.log.LogEntry;
import io.lockservice.log.ProposalNumber;
import io.lockservice.log.Value;
import io.lockservice.settings.Settings;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CheckpointPolicyTest {
    private static final long SECOND = 1_000_000_000;

    private final CheckpointPolicy policy =
            new CheckpointPolicy(settings(1 << 30, 100), List.of(), new SplittableRandom(1));

    @Test
    void aCheckpointIsDueBetweenThreeQuartersAndTheWholeOfTheInterval() {
        applied(1, 74);
        assertFalse(policy.isDue(0));
        applied(75, 100);
        assertTrue(policy.isDue(0));
    }

    @Test
    void onlyOneCheckpointIsWrittenAtATime() {
        applied(1, 100);
        policy.started(0);
        applied(101, 400);
        assertFalse(policy.isDue(0), "one is under way");
        policy.taken(name(100));
        assertEquals(name(100), policy.newest());
        assertTrue(policy.isDue(0));
        policy.started(0);
        policy.taken(name(400));
        assertFalse(policy.isDue(0));
    }

    @Test
    void aCheckpointIsDueAfterEnoughBytes() {
        CheckpointPolicy small =
                new CheckpointPolicy(settings(10, 1_000_000), List.of(name(5)), new SplittableRandom(1));
        assertFalse(small.isDue(0));
        for (int slot = 6; slot <= 15; slot++) {
            small.applied(new LogEntry(slot, ProposalNumber.NONE, Value.NO_OP));
        }
        assertTrue(small.isDue(0));
    }

    @Test
    void aCheckpointIsDueAfterManyShortCommandsUnlessTheStateIsLarge() {
        CheckpointPolicy any = new CheckpointPolicy(settings(1 << 30, 1_000_000), List.of(), new SplittableRandom(1));
        any.applied(commands(1, 18_700));
        assertFalse(any.isDue(0));
        any.applied(commands(2, 31_300));
        assertTrue(any.isDue(0));
        any.started(0);
        any.taken(new CheckpointName(2, 256 * 400_000, 0));

        any.applied(commands(3, 149_000));
        assertFalse(any.isDue(0));
        any.applied(commands(4, 51_000));
        assertTrue(any.isDue(0));
    }

    @Test
    void aReplicaThatHasTimeOrStopsTakesACheckpointSooner() {
        policy.applied(commands(1, 6_250));
        assertFalse(policy.isDue(SECOND), "it was busy in the last second");
        assertTrue(policy.isDue(2 * SECOND));
        policy.started(2 * SECOND);
        assertFalse(policy.delaysStop());
        policy.taken(name(1));

        policy.applied(commands(2, 4_000));
        policy.stopping();
        assertFalse(policy.isDue(2 * SECOND), "a start repeats so few commands quickly");
        policy.applied(commands(3, 2_250));
        policy.stateTakes(300 << 20);
        assertFalse(policy.isDue(2 * SECOND), "that would take too long");
        policy.stateTakes(256 << 20);
        assertTrue(policy.isDue(2 * SECOND));
        policy.started(2 * SECOND);
        assertTrue(policy.delaysStop());
        assertEquals(100, policy.hurryPercent(2 * SECOND));
    }

    @Test
    void earlyCheckpointsReplaceEachOtherAndKeepTheLog() {
        CheckpointPolicy any =
                new CheckpointPolicy(settings(1 << 30, 1_000_000), List.of(name(1), name(2)), new SplittableRandom(1));
        any.stopping();
        for (int slot = 3; slot <= 7; slot++) {
            any.applied(commands(slot, 6_250));
            assertTrue(any.isDue(0));
            assertEquals(new KeptCheckpoints(slot == 3 ? 0 : slot - 1, 3), any.started(0));
            any.taken(name(slot));
            assertEquals(1, any.droppableSlot());
        }

        any.applied(commands(8, 18_750));

        assertEquals(new KeptCheckpoints(7, 2), any.started(0));
        any.taken(name(8));
        assertEquals(2, any.droppableSlot());
    }

    @Test
    void withoutSpareRoomOnTheDiskOnlyRegularCheckpointsAreDue() {
        CheckpointPolicy any =
                new CheckpointPolicy(settings(1 << 30, 1_000_000), List.of(name(1), name(2)), new SplittableRandom(1));
        any.applied(commands(3, 25_000));
        assertTrue(any.isDue(0));

        any.spareRoom(false);

        assertFalse(any.isDue(0));
        any.applied(commands(4, 25_000));
        assertTrue(any.isDue(0));
        assertEquals(KeptCheckpoints.TWO, any.started(0));
    }

    @Test
    void restartsDoNotLetTheLogGrowBehindEarlyCheckpoints() {
        CheckpointPolicy any = new CheckpointPolicy(
                settings(1 << 30, 1_000_000), List.of(name(1), name(2), name(3)), new SplittableRandom(1));
        any.applied(commands(4, 25_000));
        assertTrue(any.isDue(0));

        assertEquals(new KeptCheckpoints(3, 2), any.started(0));
        any.taken(name(4));
        assertEquals(2, any.droppableSlot());
    }

    @Test
    void aStopNeverShortensTheLogAheadOfTime() {
        CheckpointPolicy any = new CheckpointPolicy(
                settings(1 << 30, 1_000_000), List.of(name(1), name(2), name(3)), new SplittableRandom(1));
        any.applied(commands(4, 10_000));
        any.stopping();
        assertFalse(any.isDue(0));
    }

    @Test
    void aCheckpointForPeersIsAnEarlyOneUnlessABackupWantsItToo() {
        CheckpointPolicy any = new CheckpointPolicy(
                settings(1 << 30, 1_000_000), List.of(name(1), name(2), name(3)), new SplittableRandom(1));
        any.applied(commands(4, 1));
        any.wantForPeer(0);
        assertTrue(any.isDue(0));
        assertEquals(new KeptCheckpoints(3, 3), any.started(0));
        any.taken(name(4));
        assertEquals(1, any.droppableSlot());

        any.applied(commands(5, 1));
        any.want(0);
        any.wantForPeer(0);
        assertEquals(new KeptCheckpoints(4, 2), any.started(0));
    }

    @Test
    void aFewCommandsThatTellManySessionsMakeACheckpointDue() {
        CheckpointPolicy any = new CheckpointPolicy(settings(1 << 30, 1_000_000), List.of(), new SplittableRandom(1));
        any.applied(commands(1, 400));
        for (int i = 0; i < 400; i++) {
            any.changed(1_000);
        }

        assertTrue(any.isDue(0));
    }

    @Test
    void aReplicaThatCatchesUpTakesACheckpointOnlyToLimitItsLog() {
        policy.catchingUp(true);
        policy.applied(commands(1, 50_000));
        assertFalse(policy.isDue(0));
        policy.catchingUp(false);
        assertTrue(policy.isDue(0));
        policy.catchingUp(true);
        applied(2, 100);
        assertTrue(policy.isDue(0));
    }

    @Test
    void theLogMayGrowToTwiceTheSizeOfALargeCheckpoint() {
        CheckpointPolicy large = new CheckpointPolicy(
                settings(1_000, 1_000_000), List.of(new CheckpointName(1, 100_000, 0)), new SplittableRandom(1));
        large.applied(new LogEntry(2, ProposalNumber.NONE, Value.batch(List.of(new byte[140_000]))));
        assertFalse(large.isDue(0));
        large.applied(new LogEntry(3, ProposalNumber.NONE, Value.batch(List.of(new byte[60_000]))));
        assertTrue(large.isDue(0));
    }

    @Test
    void oneCheckpointIsDueAfterALargeStateHasLostMostOfItsSize() {
        applied(1, 1);
        policy.stateTakes(60 << 20);
        policy.stateTakes(0);
        assertFalse(policy.isDue(0), "it was small");
        policy.stateTakes(400 << 20);
        policy.stateTakes(200 << 20);
        assertFalse(policy.isDue(0), "half of it is left");
        policy.stateTakes(100 << 20);
        assertTrue(policy.isDue(0));
        policy.started(0);
        policy.taken(name(1));
        applied(2, 2);
        assertFalse(policy.isDue(0));
    }

    private static LogEntry commands(long slot, int count) {
        return new LogEntry(slot, ProposalNumber.NONE, Value.batch(Collections.nCopies(count, new byte[1])));
    }

    @Test
    void aRequestedCheckpointIsDueAtOnceUnlessNothingIsNew() {
        policy.want(0);
        assertFalse(policy.isDue(0), "nothing was applied");
        applied(1, 1);
        assertTrue(policy.isDue(0));
        policy.started(0);
        policy.taken(name(1));
        assertFalse(policy.isDue(0));
    }

    @Test
    void aRefusedCheckpointIsTriedAgainLater() {
        applied(1, 100);
        policy.started(0);
        policy.refused(100, 5 * SECOND);
        assertFalse(policy.isDue(6 * SECOND));
        assertTrue(policy.isDue(15 * SECOND));
    }

    @Test
    void aRefusedCheckpointIsNoLongerInProgress() {
        applied(1, 100);
        policy.started(0);
        policy.want(0);
        policy.refused(100, 5 * SECOND);
        assertFalse(policy.isDue(6 * SECOND));
    }

    @Test
    void aLateRefusalOfAnEarlierCheckpointIsIgnored() {
        applied(1, 100);
        policy.started(0);
        policy.taken(name(100));
        applied(101, 200);
        policy.started(0);
        policy.refused(100, 0);
        policy.taken(name(200));
        assertEquals(name(200), policy.newest());
    }

    @Test
    void aCheckpointThatNobodyRequestedIsABrokenInvariant() {
        applied(1, 100);
        policy.started(0);
        assertThrows(InvariantViolation.class, () -> policy.taken(name(99)));
    }

    @Test
    void aCheckpointGetsFasterInStepsWhileTheLogGrows() {
        applied(1, 100);
        assertEquals(0, policy.hurryPercent(0), "none is written");
        policy.started(0);
        Map<Integer, Integer> firstSlotByPercent = new TreeMap<>();
        for (int slot = 101; slot <= 300; slot++) {
            applied(slot, slot);
            firstSlotByPercent.putIfAbsent(policy.hurryPercent(0), slot);
        }
        assertEquals(Map.of(0, 101, 25, 113, 50, 125, 75, 138, 100, 150), firstSlotByPercent);
        policy.taken(name(100));
        policy.started(0);
        assertEquals(0, policy.hurryPercent(0), "the next one begins with the log as it is then");
        policy.cramped(true);
        assertEquals(100, policy.hurryPercent(0));
    }

    @Test
    void theBytesOfTheLogAlsoHurryACheckpoint() {
        CheckpointPolicy small = new CheckpointPolicy(
                settings(8L * Value.NO_OP.length(), 1_000_000), List.of(), new SplittableRandom(1));
        small.applied(new LogEntry(1, ProposalNumber.NONE, Value.NO_OP));
        small.started(0);
        assertEquals(0, small.hurryPercent(0));
        small.applied(new LogEntry(2, ProposalNumber.NONE, Value.NO_OP));
        assertEquals(25, small.hurryPercent(0));
    }

    @Test
    void manyShortCommandsAlsoHurryACheckpoint() {
        CheckpointPolicy any = new CheckpointPolicy(settings(1 << 30, 1_000_000), List.of(), new SplittableRandom(1));
        any.applied(commands(1, 50_000));
        any.started(0);
        any.applied(commands(2, 12_500));
        assertEquals(50, any.hurryPercent(0));
    }

    @Test
    void aRequestHurriesTheCheckpointInProgressAndItsOwn() {
        applied(1, 100);
        policy.started(0);
        applied(101, 101);
        policy.want(0);
        assertEquals(25, policy.hurryPercent(0));
        policy.taken(name(100));
        policy.started(0);
        assertEquals(25, policy.hurryPercent(0));
        policy.taken(name(101));
        applied(102, 200);
        policy.started(0);
        assertEquals(0, policy.hurryPercent(0));
    }

    @Test
    void theLongerARequestWaitsTheShorterAreThePauses() {
        applied(1, 100);
        policy.started(0);
        applied(101, 101);
        policy.want(60 * SECOND);
        assertEquals(25, policy.hurryPercent(64 * SECOND));
        policy.want(65 * SECOND);
        assertEquals(50, policy.hurryPercent(65 * SECOND), "the first request counts");
        policy.taken(name(100));
        policy.started(70 * SECOND);
        assertEquals(75, policy.hurryPercent(70 * SECOND), "it has waited for the earlier checkpoint, too");
        assertEquals(100, policy.hurryPercent(75 * SECOND));
        assertEquals(100, policy.hurryPercent(999 * SECOND));
        policy.taken(name(101));
        applied(102, 102);
        policy.want(1_000 * SECOND);
        policy.started(1_000 * SECOND);
        assertEquals(25, policy.hurryPercent(1_000 * SECOND), "a new wait");
    }

    @Test
    void aRequestForTheStateThatIsBeingWrittenCausesNoFurtherCheckpoint() {
        applied(1, 100);
        policy.started(0);
        policy.want(0);
        assertEquals(25, policy.hurryPercent(0));
        policy.taken(name(100));
        applied(101, 101);
        assertFalse(policy.isDue(0));
    }

    @Test
    void theLogIsDroppedOnlyUpToTheSecondNewestCheckpoint() {
        assertEquals(0, policy.droppableSlot());
        applied(1, 100);
        policy.started(0);
        policy.taken(name(100));
        assertEquals(0, policy.droppableSlot(), "should this one turn out to be damaged, the log is all there is");
        applied(101, 200);
        policy.started(0);
        policy.taken(name(200));
        assertEquals(100, policy.droppableSlot());
    }

    @Test
    void aPeersCheckpointReplacesTheNewestWhileOneIsBeingWritten() {
        applied(1, 100);
        policy.started(0);
        policy.installed(name(5_000));
        assertEquals(name(5_000), policy.newest());
        policy.taken(name(100));
        assertEquals(name(5_000), policy.newest());
        assertEquals(100, policy.droppableSlot());
        applied(5_001, 5_074);
        assertFalse(policy.isDue(0));
        applied(5_075, 5_100);
        assertTrue(policy.isDue(0));
    }

    private void applied(long from, long to) {
        for (long slot = from; slot <= to; slot++) {
            policy.applied(new LogEntry(slot, ProposalNumber.NONE, Value.NO_OP));
        }
    }

    private static CheckpointName name(long slot) {
        return new CheckpointName(slot, 1, 1);
    }

    private static Settings settings(long logBytes, long slots) {
        return Settings.DEFAULT.with(CHECKPOINT_LOG_BYTES, logBytes).with(CHECKPOINT_SLOTS, slots);
    }
}
