package io.lockservice.client.cli.program;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.text.SystemText;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Arguments and variables as Linux has them. Java decodes them by the locale, which loses what does not fit. Here a string has one
 * character for each byte.
 */
final class SystemBytes {
    private static final Path ARGUMENTS = Path.of("/proc/self/cmdline");
    private static final Path ENVIRONMENT = Path.of("/proc/self/environ");

    /** The start script saves its environment in Base64: this variable has the number of parts, and is the prefix of theirs. */
    private static final String SAVED = "LOCKCTL_SAVED_";

    private static final Charset LOCALE = locale();

    private SystemBytes() {}

    /** Whether this system shows the bytes. */
    static boolean areKnown() {
        return Files.isReadable(ENVIRONMENT);
    }

    /** Returns the bytes of {@code words}, which are usually the last arguments of this process. */
    static List<String> ofArguments(List<String> words) throws IOException {
        List<String> all = entries(Files.readAllBytes(ARGUMENTS));
        List<String> last = all.subList(Math.max(0, all.size() - words.size()), all.size());
        return last.stream().map(SystemBytes::decoded).toList().equals(words)
                ? last
                : words.stream().map(SystemBytes::of).toList();
    }

    /** Returns the environment of this process. */
    static Map<String, String> ownEnvironment() throws IOException {
        return variables(Files.readAllBytes(ENVIRONMENT));
    }

    /** Returns the environment with which the user has started {@code lockctl}. The start script gives Java another one. */
    static Map<String, String> usersEnvironment() throws IOException {
        String parts = System.getenv(SAVED);
        if (parts == null) {
            return ownEnvironment();
        }
        StringBuilder saved = new StringBuilder();
        for (int part = 1; part <= Integer.parseInt(parts); part++) {
            saved.append(System.getenv(SAVED + part));
        }
        return variables(Base64.getDecoder().decode(saved.toString()));
    }

    static String of(String text) {
        return new String(whole(text).getBytes(LOCALE), ISO_8859_1);
    }

    /** Returns {@code text}, or throws a usage error if characters of it are lost or would be. */
    static String whole(String text) {
        String lost = SystemText.problem(text, System.getProperty(SystemText.ENCODING));
        if (lost != null) {
            throw CommandFailure.usage("'" + text + "' " + lost);
        }
        return text;
    }

    /** Returns the text of which {@link ProcessBuilder} makes these bytes, or null if there is none. */
    static @Nullable String text(String bytes) {
        String text = decoded(bytes);
        return Arrays.equals(bytes.getBytes(ISO_8859_1), text.getBytes(LOCALE)) ? text : null;
    }

    private static String decoded(String bytes) {
        return new String(bytes.getBytes(ISO_8859_1), LOCALE);
    }

    private static Map<String, String> variables(byte[] block) {
        Map<String, String> variables = new LinkedHashMap<>();
        for (String entry : entries(block)) {
            int equals = entry.indexOf('=');
            if (equals > 0) {
                variables.putIfAbsent(entry.substring(0, equals), entry.substring(equals + 1));
            }
        }
        return variables;
    }

    /** Each entry ends with a zero, and may be empty. */
    private static List<String> entries(byte[] block) {
        List<String> pieces = List.of(new String(block, ISO_8859_1).split("\0", -1));
        return pieces.subList(0, pieces.size() - 1);
    }

    private static Charset locale() {
        try {
            return Charset.forName(System.getProperty(SystemText.ENCODING));
        } catch (IllegalArgumentException unknown) {
            return Charset.defaultCharset();
        }
    }
}
