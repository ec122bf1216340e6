package io.lockservice.server.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.util.DefaultLocale;

/** A log record as a line of JSON. */
@DefaultLocale("en") // The JDK writes numbers by the locale, which the server's Main fixes.
final class JsonLinesTest {
    private final LogRecord record = new LogRecord(Level.WARNING, "peer {0} is \"away\"\n");

    JsonLinesTest() {
        record.setLoggerName("io.lockservice.server.bus.Peer");
        record.setInstant(Instant.parse("2026-02-03T04:05:06.007890Z"));
        record.setParameters(new Object[] {2});
    }

    @Test
    void aRecordIsAnObjectOnOneLine() {
        assertEquals(
                "{\"time\":\"2026-02-03T04:05:06.007Z\",\"level\":\"WARNING\",\"logger\":\"io.lockservice.server.bus.Peer\","
                        + "\"message\":\"peer 2 is \\\"away\\\"\\n\"}\n",
                new JsonLines().format(record));
    }

    @Test
    void aStackTraceStaysOnTheLine() {
        record.setThrown(new IllegalStateException("broken"));
        String line = new JsonLines().format(record);
        assertEquals(1, line.lines().count());
        String error = new JsonObject(line).getString("error");
        assertTrue(
                error.startsWith("java.lang.IllegalStateException: broken" + System.lineSeparator() + "\tat "
                        + getClass().getName()),
                error);
    }

    @Test
    void controlCharactersThatJsonAllowsAreEscapedToo() {
        String sent = "a" + (char) 0x9B + (char) 0x2028 + (char) 0x202E;
        record.setParameters(new Object[] {sent});
        String line = new JsonLines().format(record);
        assertTrue(line.contains("a\\u009b\\u2028\\u202e"), line);
        assertTrue(new JsonObject(line).getString("message").contains(sent));
    }

    @Test
    void aRecordWithoutALoggerHasNoName() {
        record.setLoggerName(null);
        assertTrue(new JsonLines().format(record).contains("\"logger\":null"));
    }
}
