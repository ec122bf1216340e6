package io.lockservice.server.logging;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.Test;

/** The text of clients in a log that is not JSON. */
final class PlainTextTest {
    @Test
    void aClientForgesNoLineThroughAParameterOrAFailure() {
        LogRecord record = new LogRecord(Level.WARNING, "client {0} is late");
        record.setParameters(new Object[] {"it's {0}\nforged\033[2J"});
        record.setThrown(new IllegalStateException("a\nforged"));

        String text = new PlainText(new SimpleFormatter()).format(record);

        assertTrue(text.contains("client it's {0}\\u000aforged\\u001b[2J is late"), text);
        assertTrue(text.contains("IllegalStateException: a\\u000aforged"), text);
        assertTrue(text.lines().noneMatch(line -> line.startsWith("forged")), text);
    }
}
