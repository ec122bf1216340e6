package io.lockservice.client.cli.shell;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.text.ControlCharacters;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
    private static final Pattern STYLE = Pattern.compile("\\e\\[(?:0|1|31)m");
    private static final Pattern STYLE_EDGE = Pattern.compile("(?=" + STYLE + ")|(?<=" + STYLE + ")");
    private static final Pattern WITHOUT_LAYOUT = Pattern.compile("[^\\t\\n]+");

    /** Returns an environment variable, or null if it is not set or empty. */
    public @Nullable String variable(String name) {
        String value = environment.get(name);
        return value == null || value.isEmpty() ? null : value;
    }

    /** Prints a line of text to standard output. Of all control characters, only the styles of this console stay. */
    public void line(String text) {
        out.println(
                colour
                        ? Stream.of(STYLE_EDGE.split(text))
                                .map(part -> STYLE.matcher(part).matches() ? part : plain(part))
                                .collect(Collectors.joining())
                        : plain(text));
    }

    /** Prints the content of a file: unchanged, except on a terminal, which it must not control. */
    public void content(byte[] bytes) {
        if (out instanceof StandardOutput && StandardOutput.isDevice("/dev/stdout")) {
            out.print(plainLines(new String(bytes, StandardCharsets.UTF_8)));
        } else {
            out.write(bytes, 0, bytes.length);
        }
    }

    /** Whether standard output is a terminal. */
    public boolean showsOutput() {
        return out instanceof StandardOutput standard && standard.isTerminal();
    }

    /** Prints a JSON value on one line to standard output. */
    public void json(JsonNode value) {
        out.println(ControlCharacters.escaped(value.toString()));
    }

    /** Prints a message to standard error. */
    public void note(String text) {
        err.println("lockctl: " + plain(text));
        err.flush();
    }

    /** Whether a person is there to answer a question. */
    public boolean canAsk() {
        return in instanceof StandardInput.Typed;
    }

    /** Asks on standard error, and returns whether the answer is yes. */
    public boolean confirms(String question) {
        err.print("lockctl: " + plain(question) + " [y/N] ");
        err.flush();
        try {
            String answer = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).readLine();
            return answer != null && answer.strip().matches("(?i)y|yes");
        } catch (IOException noAnswer) {
            return false;
        }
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
        return colour ? "\u001b[1m" + plain(text) + "\u001b[0m" : text;
    }

    /** Returns red text if colours are enabled. */
    public String warning(String text) {
        return colour ? "\u001b[31m" + plain(text) + "\u001b[0m" : text;
    }

    /** Replaces control characters, so that text written by other users cannot control the terminal. */
    public static String plain(String text) {
        StringBuilder out = new StringBuilder(text.length());
        text.codePoints().map(c -> ControlCharacters.isControl(c) ? '?' : c).forEach(out::appendCodePoint);
        return out.toString();
    }

    /** Same as {@link #plain}, but keeps tabs and the ends of lines. */
    static String plainLines(String text) {
        return WITHOUT_LAYOUT
                .matcher(text.replace("\r\n", "\n"))
                .replaceAll(part -> Matcher.quoteReplacement(plain(part.group())));
    }
}
