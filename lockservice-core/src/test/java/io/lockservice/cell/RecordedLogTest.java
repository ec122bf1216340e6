package io.lockservice.cell;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A log must always give the same state. If one of these tests fails, you have changed what a command of a released
 * version does. Add a {@link io.lockservice.wire.Feature} for the change, and keep the behaviour of old commands.
 */
final class RecordedLogTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 6})
    void commandsOfAReleaseGiveTheStateThatTheyGaveThen(int version) throws IOException {
        StateMachine machine = new StateMachine(TestCell.CELL, RecordedLog.MAX_CONTENT_BYTES);
        List<RecordedLog> log = RecordedLog.of(version);
        for (int i = 0; i < log.size(); i++) {
            Command command = log.get(i).command();
            machine.apply(command);
            int number = i;
            // This includes the wording of refusals, because version 1 compares it, and a cell may return to version 1.
            assertEquals(log.get(i).digest(), machine.digest(), () -> "command " + number + ", " + command);
        }
    }
}
