package io.lockservice.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockservice.log.LogEntry;
import io.lockservice.log.LogWindow;
import io.lockservice.log.ProposalNumber;
import io.lockservice.log.Value;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LogDonorTest {
    private static final int PEER = 2;
    private static final int SLOTS = 1_000;
    private static final Value VALUE = Value.batch(List.of(new byte[100]));
    private static final int CHUNK_BYTES = 2 * VALUE.length();

    private final RecordingHost host = new RecordingHost();

    @Test
    void aPeerThatKeepsUpGetsSeveralChunksInEachRoundTripAndNoneTwice() {
        LogDonor donor = donor(Integer.MAX_VALUE);
        donor.serve(PEER, 1, 0);
        long lacks = 1;
        int mostInOneTrip = 0;
        while (lacks <= SLOTS) {
            List<List<Long>> arrived = takeChunks();
            assertFalse(arrived.isEmpty(), "the peer waits for slot " + lacks);
            mostInOneTrip = Math.max(mostInOneTrip, arrived.size());
            for (List<Long> chunk : arrived) {
                assertEquals(List.of(lacks, lacks + 1), chunk);
                lacks += 2;
                donor.serve(PEER, lacks, 0);
            }
        }
        assertEquals(CatchUpWindow.MOST_CHUNKS, mostInOneTrip);
    }

    @Test
    void aRepeatedRequestStartsOverWithOneChunk() {
        LogDonor donor = donor(Integer.MAX_VALUE);
        donor.serve(PEER, 1, 0);
        donor.serve(PEER, 3, 0);
        assertEquals(List.of(List.of(1L, 2L), List.of(3L, 4L), List.of(5L, 6L)), takeChunks());
        donor.serve(PEER, 3, 0);
        assertEquals(List.of(List.of(3L, 4L)), takeChunks());
    }

    @Test
    void aPeerThatHasLearnedFromOthersGetsWhatItAsksFor() {
        LogDonor donor = donor(Integer.MAX_VALUE);
        donor.serve(PEER, 1, 0);
        donor.serve(PEER, 50, 0);
        assertEquals(List.of(List.of(1L, 2L), List.of(50L, 51L)), takeChunks());
    }

    @Test
    void aPeerThatIsAheadLearnsHowFarThisReplicaIs() {
        donor(Integer.MAX_VALUE).serve(PEER, SLOTS + 1, 0);
        assertEquals(List.of(new PaxosMessage.ChosenEntries(List.of(), SLOTS)), host.sent);
    }

    @Test
    void oneReadOfTheJournalIsSentAsSeveralChunks() {
        LogDonor donor = readingAhead();
        assertEquals(List.of(List.of(3L, 4L), List.of(5L, 6L)), takeChunks());
        donor.serve(PEER, 5, 0);
        donor.serve(PEER, 7, 0);
        assertEquals(List.of("2 from 1", "2 from 3", "2 from 7"), host.read, "one read at a time");
    }

    @Test
    void aLostReadOfTheJournalIsRepeatedWithTheRequest() {
        LogDonor donor = readingAhead();
        donor.serve(PEER, 7, 0);
        donor.serve(PEER, 7, 0);
        assertEquals(List.of("2 from 1", "2 from 3", "2 from 7", "2 from 7"), host.read);
    }

    /** The peer has confirmed one chunk from the journal, and two more are on their way. */
    private LogDonor readingAhead() {
        LogDonor donor = donor(0);
        donor.serve(PEER, 1, 0);
        donor.logRead(PEER, entries(1, 2));
        assertEquals(List.of(List.of(1L, 2L)), takeChunks());
        donor.serve(PEER, 3, 0);
        donor.logRead(PEER, entries(3, 6));
        return donor;
    }

    private LogDonor donor(long bytesInMemory) {
        LogWindow log = new LogWindow(bytesInMemory);
        for (LogEntry entry : entries(1, SLOTS)) {
            log.accept(entry);
            log.choose();
        }
        log.noteDurable(SLOTS);
        return new LogDonor(host, log, CHUNK_BYTES);
    }

    private static List<LogEntry> entries(long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(slot -> new LogEntry(slot, new ProposalNumber(1, 1), VALUE))
                .toList();
    }

    /** The slots of each message since the last call. */
    private List<List<Long>> takeChunks() {
        List<List<Long>> chunks = host.sent.stream()
                .map(message -> ((PaxosMessage.ChosenEntries) message)
                        .entries().stream().map(LogEntry::slot).toList())
                .toList();
        host.sent.clear();
        return chunks;
    }
}
