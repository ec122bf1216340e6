package io.lockservice.client.cli.shell;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.node.TextNode;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The text of other users does not control the terminal. */
final class ConsoleTest {
    private static final String SENT = "a\033[2J" + (char) 0x9B + (char) 0x2028 + (char) 0x202E;

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    @Test
    void linesAndNotesHaveNoControlCharacters() {
        console(false).line(SENT + "\n\033[0m");
        console(false).note(SENT);
        assertEquals("a?[2J?????[0m\nlockctl: a?[2J???\n", text());
    }

    @Test
    void onlyTheStylesOfTheConsoleStay() {
        Console console = console(true);
        console.line(console.warning("late\033[0m") + SENT);
        assertEquals("\033[31mlate?[0m\033[0ma?[2J???\n", text());
    }

    @Test
    void jsonKeepsItsMeaning() {
        console(false).json(TextNode.valueOf(SENT));
        assertEquals("\"a\\u001B[2J\\u009b\\u2028\\u202e\"\n", text());
    }

    @Test
    void contentForAProgramIsUnchanged() {
        byte[] content = {0, 27, (byte) 0x9B};
        console(true).content(content);
        assertArrayEquals(content, printed.toByteArray());
    }

    @Test
    void contentOnATerminalKeepsItsLayoutOnly() {
        assertEquals("$1\t\\\nb?a?[2J???\n", Console.plainLines("$1\t\\\r\nb\r" + SENT + "\n"));
    }

    private Console console(boolean colour) {
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        return new Console(InputStream.nullInputStream(), out, out, Map.of(), colour);
    }

    private String text() {
        return printed.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n");
    }
}
