package io.lockservice.client.cli.shell;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The input and output of a command. Results go to {@code out}, everything else to {@code err}.
 *
 * @param in standard input
 * @param out standard output, in UTF-8
 * @param err standard error
 * @param environment the environment variables
 * @param colour whether to print colours
 */
public record Console(
        InputStream in, PrintStream out, PrintStream err, Map<String, String> environment, boolean colour) {

    /** Returns an environment variable, or null if it is not set or empty. */
    public @Nullable String variable(String name) {
        String value = environment.get(name);
        return value == null || value.isEmpty() ? null : value;
    }

    /** Prints a line of text to standard output. */
    public void line(String text) {
        out.println(text);
    }

    /** Prints a JSON value on one line to standard output. */
    public void json(JsonNode value) {
        out.println(value.toString());
    }

    /** Prints a message to standard error. */
    public void note(String text) {
        err.println("lockctl: " + plain(text));
        err.flush();
    }

    /** Whether the reader of the output has closed it, as in {@code lockctl ls | head}. That is no error. */
    public boolean isReaderGone() {
        return out.checkError() && out instanceof StandardOutput standard && standard.isPipe();
    }

    /** Whether standard error is a terminal on which a line can be rewritten. */
    public boolean isErrorTerminal() {
        // Colours only say that standard output is one.
        return colour && StandardOutput.isDevice("/dev/stderr");
    }

    /** Returns bold text if colours are enabled. */
    public String strong(String text) {
        return colour ? "\u001b[1m" + text + "\u001b[0m" : text;
    }

    /** Returns red text if colours are enabled. */
    public String warning(String text) {
        return colour ? "\u001b[31m" + text + "\u001b[0m" : text;
    }

    /** Replaces control characters, so that text written by other users cannot control the terminal. */
    public static String plain(String text) {
        StringBuilder out = new StringBuilder(text.length());
        text.codePoints().map(c -> Character.isISOControl(c) ? '?' : c).forEach(out::appendCodePoint);
        return out.toString();
    }
}
