package io.lockservice.paxos;

import static io.lockservice.settings.Setting.BUS_WINDOW_BYTES;
import static io.lockservice.settings.Setting.PAXOS_CHUNK_BYTES;
import static io.lockservice.settings.Setting.PAXOS_RETRANSMIT_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockservice.log.LogEntry;
import io.lockservice.log.LogWindow;
import io.lockservice.log.ProposalNumber;
import io.lockservice.log.Value;
import io.lockservice.settings.Settings;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LogSenderTest {
    private static final int PEER = 2;
    private static final int SLOTS = 1_000;
    private static final Value VALUE = Value.batch(List.of(new byte[1_000]));
    private static final int CHUNK_BYTES = 2 * VALUE.length();

    private final RecordingHost host = new RecordingHost();

    @Test
    void aPeerThatKeepsUpGetsSeveralChunksInEachRoundTripAndNoneTwice() {
        LogSender sender = sender(Integer.MAX_VALUE);
        sender.serve(PEER, 1, 0, 0);
        long lacks = 1;
        int mostInOneTrip = 0;
        while (lacks <= SLOTS) {
            List<List<Long>> arrived = takeChunks();
            assertFalse(arrived.isEmpty(), "the peer waits for slot " + lacks);
            mostInOneTrip = Math.max(mostInOneTrip, arrived.size());
            for (List<Long> chunk : arrived) {
                assertEquals(List.of(lacks, lacks + 1), chunk);
                lacks += 2;
                sender.serve(PEER, lacks, 0, 0);
            }
        }
        assertEquals(LogSender.MAX_CHUNKS, mostInOneTrip);
    }

    @Test
    void aRepeatedRequestStartsOverWithOneChunk() {
        LogSender sender = sender(Integer.MAX_VALUE);
        sender.serve(PEER, 1, 0, 0);
        sender.serve(PEER, 3, 0, 0);
        assertEquals(List.of(List.of(1L, 2L), List.of(3L, 4L), List.of(5L, 6L)), takeChunks());
        sender.serve(PEER, 3, 0, 0);
        assertEquals(List.of(List.of(3L, 4L)), takeChunks());
    }

    /** The peer has asked another replica in the meantime, so this one sees no repeated request. */
    @Test
    void aLateRequestStartsOverToo() {
        LogSender sender = sender(Integer.MAX_VALUE);
        sender.serve(PEER, 1, 0, 0);
        sender.serve(PEER, 3, 0, 0);
        takeChunks();
        sender.serve(PEER, 5, 0, Settings.DEFAULT.get(PAXOS_RETRANSMIT_MS) * 1_000_000);
        assertEquals(List.of(List.of(5L, 6L)), takeChunks());
    }

    @Test
    void aPeerThatHasLearnedFromOthersGetsWhatItAsksFor() {
        LogSender sender = sender(Integer.MAX_VALUE);
        sender.serve(PEER, 1, 0, 0);
        sender.serve(PEER, 50, 0, 0);
        assertEquals(List.of(List.of(1L, 2L), List.of(50L, 51L)), takeChunks());
    }

    @Test
    void aPeerThatIsAheadLearnsHowFarThisReplicaIs() {
        sender(Integer.MAX_VALUE).serve(PEER, SLOTS + 1, 0, 0);
        assertEquals(List.of(new PaxosMessage.ChosenEntries(List.of(), SLOTS)), host.sent);
    }

    @Test
    void oneReadOfTheJournalIsSentAsSeveralChunks() {
        LogSender sender = readingAhead();
        assertEquals(List.of(List.of(3L, 4L), List.of(5L, 6L)), takeChunks());
        sender.serve(PEER, 5, 0, 0);
        sender.serve(PEER, 7, 0, 0);
        assertEquals(List.of("2 from 1", "2 from 3", "2 from 7"), host.read, "one read at a time");
    }

    @Test
    void aLostReadOfTheJournalIsRepeatedWithTheRequest() {
        LogSender sender = readingAhead();
        sender.serve(PEER, 7, 0, 0);
        sender.serve(PEER, 7, 0, 0);
        assertEquals(List.of("2 from 1", "2 from 3", "2 from 7", "2 from 7"), host.read);
    }

    @Test
    void aLostReadDoesNotDelayALaterCatchUp() {
        LogSender sender = sender(10L * VALUE.length());
        sender.serve(PEER, 1, 0, 0);
        sender.serve(PEER, SLOTS - 5, 0, 0);
        sender.serve(PEER, SLOTS - 3, 0, 0);
        assertEquals(3, takeChunks().size());
    }

    @Test
    void theResultOfAnOutdatedReadDoesNotReplaceThatOfTheNextOne() {
        LogSender sender = sender(0);
        sender.serve(PEER, 100, 0, 0);
        sender.serve(PEER, 50, 0, 0);
        sender.logRead(host.reads.get(0), entries(100, 101));
        sender.logRead(host.reads.get(1), entries(50, 51));
        assertEquals(List.of(List.of(50L, 51L)), takeChunks());
    }

    /** The first read may have found a value for slot 3 that was only accepted. A later read must not vouch for it. */
    @Test
    void eachResultEndsWhereTheChosenSlotsEndedWhenItsOwnReadBegan() {
        LogWindow log = new LogWindow(0);
        LogSender sender = new LogSender(host, log, Settings.DEFAULT);
        for (LogEntry entry : entries(1, 3)) {
            log.accept(entry);
            log.choose();
            log.noteDurable(entry.slot());
            sender.serve(PEER, 1, 0, 0);
        }
        host.sent.clear();
        sender.logRead(host.reads.get(0), entries(1, 3));
        assertEquals(List.of(List.of(1L, 2L)), takeChunks());
    }

    @Test
    void theChunksOnTheirWayFitIntoHalfOfTheWindowOfTheBus() {
        LogSender sender =
                sender(0, Settings.DEFAULT.with(PAXOS_CHUNK_BYTES, 1 << 20).with(BUS_WINDOW_BYTES, 4 << 20));
        for (int slot = 1; slot <= 5; slot++) {
            sender.serve(PEER, slot, 0, 0);
            sender.logRead(host.reads.get(slot - 1), entries(slot, slot));
        }
        assertEquals(2 << 20, host.reads.get(4).maxBytes());
    }

    /** The peer has confirmed one chunk from the journal, and two more are on their way. */
    private LogSender readingAhead() {
        LogSender sender = sender(0);
        sender.serve(PEER, 1, 0, 0);
        sender.logRead(host.reads.get(0), entries(1, 2));
        assertEquals(List.of(List.of(1L, 2L)), takeChunks());
        sender.serve(PEER, 3, 0, 0);
        sender.logRead(host.reads.get(1), entries(3, 6));
        return sender;
    }

    private LogSender sender(long bytesInMemory) {
        return sender(bytesInMemory, Settings.DEFAULT.with(PAXOS_CHUNK_BYTES, CHUNK_BYTES));
    }

    private LogSender sender(long bytesInMemory, Settings settings) {
        LogWindow log = new LogWindow(bytesInMemory);
        for (LogEntry entry : entries(1, SLOTS)) {
            log.accept(entry);
            log.choose();
        }
        log.noteDurable(SLOTS);
        return new LogSender(host, log, settings);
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
