package io.lockservice.server.logging;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import io.lockservice.process.Programs;
import java.nio.file.Path;
import java.util.List;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The server's log does not depend on the machine's locale. */
@Tag("long")
class LogLocaleTest {
    private static final String MESSAGE = "größe 大";

    @Test
    void levelsAreEnglishAndDigitsAreAscii(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = CellProcesses.single(
                directory, "", "-Duser.language=de", "-Duser.language.format=ar", "-Duser.country.format=EG")) {
            cell.awaitLeader(0);
            String log = cell.log(1);
            assertTrue(log.lines().anyMatch(line -> line.matches("[-0-9]+T[0-9:.]+Z INFO .*")), log);
        }
    }

    @Test
    void jsonIsUtf8() throws Exception {
        List<String> ascii = List.of("-Dfile.encoding=US-ASCII", "-Dstderr.encoding=US-ASCII");
        String log = Programs.run(Programs.java(LogLocaleTest.class, System.getProperty("java.class.path"), ascii))
                .output();
        assertTrue(log.contains(MESSAGE), log);
    }

    public static void main(String[] arguments) {
        LogFormat.useJson();
        Logger.getGlobal().info(MESSAGE);
    }
}
