package io.lockservice.client.internal.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockservice.client.LockServiceClient;
import io.lockservice.process.Programs;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.FileHandler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The text of other clients in the log of a program. */
final class PlainLogTest {
    @Test
    void messagesParametersAndFailuresAreEscaped() {
        List<LogRecord> logged = new ArrayList<>();
        Logger target = Logger.getLogger(PlainLogTest.class.getName());
        target.setLevel(java.util.logging.Level.INFO);
        target.setFilter(record -> !logged.add(record));
        System.Logger log = PlainLog.of(PlainLogTest.class);

        log.log(Level.WARNING, "it's {0}\n");
        log.log(Level.WARNING, "held by {0}", "b\033");
        log.log(Level.WARNING, () -> "refused\r", new IllegalStateException("c\n"));
        log.log(Level.DEBUG, "left out");

        assertEquals(
                List.of("it's {0}\\u000a", "held by b\\u001b", "refused\\u000d"),
                logged.stream().map(LogRecord::getMessage).toList());
        assertEquals(
                "java.lang.IllegalStateException: c\\u000a",
                logged.get(2).getThrown().getMessage());
        assertEquals(PlainLogTest.class.getName(), logged.get(0).getLoggerName());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aShutdownHookCanLogAfterTheJdkHasRemovedItsHandlers(boolean logsToFile, @TempDir Path directory)
            throws Exception {
        List<String> command = new ArrayList<>(Programs.java(Exiting.class));
        if (logsToFile) {
            command.add(directory.resolve("log").toString());
        }
        String output = Programs.run(command).output();
        assertEquals(
                1, output.lines().filter(line -> line.endsWith(": last line")).count(), output);
        assertFalse(output.contains("below the level"), output);
    }

    static final class Exiting {
        private Exiting() {}

        public static void main(String[] arguments) throws IOException {
            Logger root = Logger.getLogger("");
            root.setLevel(java.util.logging.Level.WARNING);
            if (arguments.length > 0) {
                root.removeHandler(root.getHandlers()[0]);
                root.addHandler(new FileHandler(arguments[0]));
            }
            LockServiceClient.connect("http://127.0.0.1:1").close();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                while (!root.isLoggable(java.util.logging.Level.INFO)) {
                    Thread.onSpinWait();
                }
                System.Logger log = PlainLog.of(Exiting.class);
                log.log(Level.INFO, "below the level");
                log.log(Level.WARNING, "last line");
            }));
        }
    }
}
