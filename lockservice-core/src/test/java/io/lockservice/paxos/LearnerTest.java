package io.lockservice.paxos;

import static io.lockservice.settings.Setting.PAXOS_RETRANSMIT_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.log.Configurations;
import io.lockservice.log.JournalRead;
import io.lockservice.log.LogEntry;
import io.lockservice.log.LogRecord;
import io.lockservice.log.LogWindow;
import io.lockservice.log.ProposalNumber;
import io.lockservice.log.Value;
import io.lockservice.settings.Settings;
import java.util.List;
import org.junit.jupiter.api.Test;

class LearnerTest {
    private static final ProposalNumber NUMBER = new ProposalNumber(1, 1);

    private final LogWindow log = new LogWindow(0);
    private final RecordingHost host = new RecordingHost();
    private final Learner learner =
            new Learner(new Membership(1, 1, Configurations.ofVoters(List.of(1, 2, 3))), Settings.DEFAULT, host, log);

    @Test
    void entriesReadFromTheJournalBeforeTheyWereChosenAreNotServed() {
        learner.recovered(0);
        choose(1);
        choose(2);
        learner.serve(2, 1, 0);
        assertEquals(List.of(), host.sent, "slot 1 is in the journal only");
        // Read while slot 3 was accepted with a value that was not chosen in the end.
        List<LogEntry> read = List.of(entry(1, Value.NO_OP), entry(2, Value.NO_OP), entry(3, other()));
        choose(3);
        learner.logRead(host.reads.get(0), read);
        assertEquals(List.of(new PaxosMessage.ChosenEntries(read.subList(0, 2), 3)), host.sent);
    }

    @Test
    void aJournalReadThatNobodyAskedForIsDropped() {
        choose(1);
        learner.logRead(new JournalRead(2, 1, 1, 100), List.of(entry(1, Value.NO_OP)));
        assertEquals(List.of(), host.sent);
    }

    @Test
    void entriesCoveredByAPeersCheckpointAreNeverServed() {
        learner.recovered(0);
        choose(1);
        log.accept(entry(2, other()));
        learner.installed(5, Configurations.ofVoters(List.of(1, 2, 3)), 0);
        choose(6);
        choose(7);
        learner.serve(2, 2, 0);
        assertEquals(List.of("2 from 2"), host.offered, "the journal has another value for slot 2 than was chosen");
        assertEquals(List.of(), host.read);
        learner.serve(3, 6, 0);
        assertEquals(List.of("3 from 6"), host.read);
    }

    /** Otherwise it would always ask the members from the time of the checkpoint, which may no longer exist. */
    @Test
    void aLeaderThatIsMissingInThePeersCheckpointIsAskedToo() {
        learner.installed(5, Configurations.ofVoters(List.of(1, 3)), 0);
        learner.chosenUpTo(2, NUMBER, 9, 0);
        assertEquals(List.of(2), host.asked);
        long retryNanos = Settings.DEFAULT.get(PAXOS_RETRANSMIT_MS) * 1_000_000;
        for (int turn = 1; turn <= 3; turn++) {
            learner.tick(turn * retryNanos);
        }
        assertEquals(List.of(2, 3, 2, 3), host.asked, "any answer may be lost");
    }

    @Test
    void entriesThatMustNotBeServedAreKnownAfterARestart() {
        log.startAt(5);
        learner.restored(5);
        learner.recoverInstalled(5);
        choose(6);
        choose(7);
        learner.serve(2, 5, 0);
        assertEquals(List.of("2 from 5"), host.offered);
        assertEquals(List.of(), host.read);
    }

    /**
     * The newest checkpoint is gone, but the journal says that the entries after the previous one were chosen. So they are
     * served, and no peer waits for a new checkpoint.
     */
    @Test
    void entriesReplayedAboveTheCheckpointAreServed() {
        log.startAt(2);
        learner.restored(2);
        for (long slot = 3; slot <= 5; slot++) {
            log.accept(entry(slot, Value.NO_OP));
        }
        learner.recoverChosen(5);
        learner.recoverInstalled(5);
        learner.recovered(0);
        choose(6);
        choose(7);
        learner.serve(2, 3, 0);
        assertEquals(List.of("2 from 3"), host.read);
        learner.serve(2, 2, 0);
        assertEquals(List.of("2 from 2"), host.offered);
    }

    /** A process that died while it took over a peer's checkpoint could not write so into the journal. */
    @Test
    void afterARestartTheNewestCheckpointIsTreatedAsAPeers() {
        log.startAt(5);
        learner.restored(5);
        learner.recovered(0);
        assertEquals(List.of(new LogRecord.Installed(5)), host.journal);
        learner.serve(2, 5, 0);
        assertEquals(List.of("2 from 5"), host.offered);
        assertEquals(List.of(), host.read);
    }

    @Test
    void aPeerThatNeedsDroppedEntriesIsOfferedACheckpoint() {
        learner.recovered(0);
        choose(1);
        choose(2);
        learner.serve(2, 1, 0);
        learner.logRead(host.reads.get(0), List.of());
        assertEquals(List.of("2 from 1"), host.offered);
        assertEquals(List.of(), host.sent);
    }

    @Test
    void withoutThePeersCheckpointAcceptedEntriesDoNotCountAsChosen() {
        choose(1);
        log.accept(entry(2, other()));
        learner.recoverInstalled(5);
        learner.recoverChosen(6);
        assertEquals(1, log.chosenSlot());
    }

    @Test
    void chunksThatOvertookOthersAreKeptUpToALimit() {
        for (long slot = OutOfOrderChunks.KEPT + 5; slot > 1; slot--) {
            learn(slot);
        }
        assertEquals(0, log.chosenSlot());
        learn(1);
        assertEquals(OutOfOrderChunks.KEPT, log.chosenSlot());
    }

    private void learn(long slot) {
        learner.learn(2, new PaxosMessage.ChosenEntries(List.of(entry(slot, Value.NO_OP)), 100), 0);
    }

    private void choose(long slot) {
        log.accept(entry(slot, Value.NO_OP));
        learner.chooseNext();
    }

    private static LogEntry entry(long slot, Value value) {
        return new LogEntry(slot, NUMBER, value);
    }

    private static Value other() {
        return Value.batch(List.of(new byte[] {1}));
    }
}
