package io.lockservice.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Only what the journal shows to be chosen counts. */
final class ChosenLogTest {
    private static final Configuration ALONE = new Configuration(List.of(new Member(1, 7, true, "a", 1, 2)));
    private static final Configuration TWO = ALONE.with(new Member(2, 8, true, "b", 1, 2));

    private final List<Value> chosen = new ArrayList<>();

    private static Value value(int number) {
        return Value.batch(List.<byte[]>of(new byte[] {(byte) number}));
    }

    private static LogRecord accepted(long slot, Value value) {
        return new LogRecord.Accepted(new LogEntry(slot, ProposalNumber.NONE, value));
    }

    private ChosenLog read(long slot, Configuration members, LogRecord... records) {
        ChosenLog log = new ChosenLog(slot, members, entry -> chosen.add(entry.value()));
        List.of(records).forEach(log::add);
        log.end(1, 7);
        return log;
    }

    @Test
    void theLastValueBeforeTheNoteIsChosenAndLaterOnesAreUndecided() {
        ChosenLog log = read(
                0, TWO, accepted(1, value(1)), accepted(1, value(2)), accepted(2, value(3)), new LogRecord.Chosen(1));
        assertEquals(List.of(value(2)), chosen);
        assertEquals(
                List.of(value(3)), log.undecided().stream().map(LogEntry::value).toList());
        assertFalse(log.hasGap());
    }

    @Test
    void whatThePeersCheckpointReplacedIsNotChosen() {
        LogRecord[] journal = {
            accepted(1, value(1)), new LogRecord.Installed(1), accepted(2, value(2)), new LogRecord.Chosen(2)
        };
        assertTrue(read(0, TWO, journal).hasGap());
        assertEquals(List.of(), chosen);
        assertFalse(read(1, TWO, journal).hasGap());
        assertEquals(List.of(value(2)), chosen);
    }

    @Test
    void aDroppedEntryIsAGap() {
        assertTrue(read(0, TWO, accepted(2, value(2)), new LogRecord.Chosen(2)).hasGap());
        assertEquals(List.of(), chosen);
    }

    @Test
    void theOnlyVoterNeedsNoNoteUntilItHasAddedAnother() {
        ChosenLog log = read(
                0,
                new Configuration(List.of()),
                new LogRecord.Bootstrapped(ALONE),
                accepted(1, value(1)),
                accepted(2, Value.reconfigure(TWO)),
                accepted(3, value(3)));
        assertEquals(2, log.slot());
        assertEquals(TWO, log.configuration());
        assertEquals(1, log.undecided().size());
    }
}
