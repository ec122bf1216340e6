package io.lockservice.client.cli.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.client.cli.shell.Progress.Style;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProgressTest {
    @Test
    void aLogGetsALineForEachStepAndEveryTenSeconds() {
        assertEquals(
                List.of(
                        "lockctl: writing: 2 % (2.0 s)",
                        "lockctl: writing: 12 % (12 s)", "lockctl: downloading (15 s)", "lockctl: again"),
                shown(Style.LOG, 14).lines().toList());
    }

    @Test
    void aTerminalGetsOneLineThatIsErasedInTheEnd() {
        assertEquals(
                "|writing: 2 % (2.0 s)|writing: 3 % (3.0 s)|downloading (4.0 s)|lockctl: again" + System.lineSeparator()
                        + "|",
                shown(Style.TERMINAL, 3).replace("\r\u001b[K", "|"));
    }

    @Test
    void quietShowsNothing() {
        assertEquals("", shown(Style.NONE, 14));
    }

    private static String shown(Style style, int seconds) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Console console = new Console(
                InputStream.nullInputStream(),
                new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                Map.of(),
                false);
        try (Progress progress = new Progress(console, style)) {
            for (int second = 1; second <= seconds; second++) {
                progress.at("writing", second + " %");
                progress.show(second * 1_000L);
            }
            progress.at("downloading", "");
            progress.show((seconds + 1) * 1_000L);
            progress.note("again");
        }
        return err.toString(StandardCharsets.UTF_8);
    }
}
