package io.lockservice.client.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.StandardInput;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/** A command line that was run in this process, and what came of it. */
record Ran(int status, String out, String err) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Runs a command line against the replicas at these URLs. */
    static Ran of(String[] urls, String input, String... arguments) {
        return with(Map.of("LOCKSERVICE_CELL", String.join(",", urls)), input, arguments);
    }

    static Ran with(Map<String, String> environment, String input, String... arguments) {
        return with(environment, streamOf(input), new ByteArrayOutputStream(), arguments);
    }

    /** Runs a command line at a terminal, where the user types {@code answer}. */
    static Ran answering(String[] urls, String answer, String... arguments) {
        return with(
                Map.of("LOCKSERVICE_CELL", String.join(",", urls)),
                new StandardInput.Typed(streamOf(answer)),
                new ByteArrayOutputStream(),
                arguments);
    }

    private static InputStream streamOf(String input) {
        return new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
    }

    /** Runs a command line, and lets {@code action} happen while it prints these words to standard error. */
    static Ran interrupted(String[] urls, String words, Runnable action, String... arguments) {
        AtomicBoolean hasHappened = new AtomicBoolean();
        ByteArrayOutputStream err = new ByteArrayOutputStream() {
            @Override
            public void flush() {
                if (toString(StandardCharsets.UTF_8).contains(words) && !hasHappened.getAndSet(true)) {
                    action.run();
                }
            }
        };
        Ran ran = with(Map.of("LOCKSERVICE_CELL", String.join(",", urls)), streamOf(""), err, arguments);
        assertTrue(hasHappened.get(), ran::toString);
        return ran;
    }

    private static Ran with(
            Map<String, String> environment, InputStream in, ByteArrayOutputStream err, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Console console = new Console(
                in,
                new PrintStream(out, false, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                environment,
                false);
        int status = statusOf(console, arguments);
        return new Ran(status, text(out), text(err));
    }

    /** Runs a command line. Its arguments do not pass through the operating system, so they are whole under every locale. */
    static int statusOf(Console console, String... arguments) {
        return Lockctl.run(console, arguments, "UTF-8");
    }

    /** Returns what a command has printed. Lines end with {@code \n}, also on Windows. */
    static String text(ByteArrayOutputStream printed) {
        return printed.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n");
    }

    /** The command succeeded, and printed nothing to standard error. */
    Ran done() {
        assertEquals(0, status, this::toString);
        assertEquals("", err, this::toString);
        return this;
    }

    /** The command succeeded. It may have printed notes, or its progress. */
    Ran succeeded() {
        assertEquals(0, status, this::toString);
        return this;
    }

    /** It failed with this status and one line that has {@code words} in it. */
    Ran failed(int expected, String words) {
        assertEquals(expected, status, this::toString);
        assertEquals(1, err.lines().count(), this::toString);
        return failedAfterWaiting(expected, words);
    }

    /** Same as {@code failed}, but the command may have reported first that it waits. */
    Ran failedAfterWaiting(int expected, String words) {
        assertEquals(expected, status, this::toString);
        assertEquals("", out, this::toString);
        if (!err.contains(words)) {
            throw new AssertionError("not said '" + words + "': " + this);
        }
        return this;
    }

    JsonNode json() {
        List<JsonNode> lines = jsonLines();
        assertEquals(1, lines.size(), this::toString);
        return lines.get(0);
    }

    List<JsonNode> jsonLines() {
        List<JsonNode> values = new ArrayList<>();
        try {
            for (String line : out.lines().toList()) {
                values.add(JSON.readTree(line));
            }
        } catch (IOException e) {
            throw new AssertionError(toString(), e);
        }
        return values;
    }
}
