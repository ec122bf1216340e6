package io.lockservice.client.cli.program;

import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.StandardInput;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Starts a program with the arguments, the environment and the standard streams that the user gave to {@code lockctl}, byte by
 * byte.
 *
 * <p>Java cannot pass on bytes that its locale has no characters for. Only then does the program start through {@code sh}, which
 * decodes them, and {@code env}, which undoes what a shell does to the environment. Each replaces itself by the next.
 */
public final class Launch {
    private static final List<String> DECODER =
            List.of("/bin/sh", "-c", "eval \"exec /usr/bin/env $(printf '%b ' \"$@\")\"", "lockctl");

    /** A shell may drop variables with other names. */
    private static final Pattern SHELL_NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

    /** Shells set or drop these themselves. */
    private static final Set<String> OF_THE_SHELL =
            Set.of("_", "IFS", "LINENO", "OLDPWD", "OPTIND", "PPID", "PS1", "PS2", "PS4", "PWD", "SHELLOPTS", "SHLVL");

    /** Java names the error of the system only in its message. */
    private static final Pattern ERROR = Pattern.compile("error(?:=|: )(\\d+),? \\(?([^)]*)");

    private static final String NO_SUCH_FILE = "2";

    private Launch() {}

    /** Starts {@code command}, with the variables in {@code added} besides those of the user. */
    public static Process start(List<String> command, Map<String, String> added) {
        ProcessBuilder builder = new ProcessBuilder().inheritIO();
        if (StandardInput.isClosed()) {
            builder.redirectInput(new File("/dev/null"));
        }
        try {
            if (SystemBytes.areKnown()) {
                Map<String, String> environment = SystemBytes.usersEnvironment();
                added.forEach((name, value) -> environment.put(name, SystemBytes.of(value)));
                prepare(builder, SystemBytes.ofArguments(command), environment);
            } else {
                builder.command(command.stream().map(SystemBytes::whole).toList());
                builder.environment().putAll(added);
            }
            return builder.start();
        } catch (IOException e) {
            String problem = "cannot run " + command.getFirst() + ": ";
            Matcher error = ERROR.matcher(String.valueOf(e.getMessage()));
            boolean isNamed = error.find();
            throw isNamed && error.group(1).equals(NO_SUCH_FILE)
                    ? CommandFailure.notFound(problem + "there is no such program")
                    : CommandFailure.notExecutable(problem + (isNamed ? error.group(2) : e.getMessage()));
        }
    }

    /** Takes {@link SystemBytes}. */
    private static void prepare(ProcessBuilder builder, List<String> command, Map<String, String> wanted)
            throws IOException {
        // Java keeps the bytes of the variables that are not touched here.
        Map<String, String> own = SystemBytes.ownEnvironment();
        own.keySet().stream()
                .filter(name -> !wanted.containsKey(name))
                .map(SystemBytes::text)
                .filter(Objects::nonNull)
                .forEach(builder.environment()::remove);
        Map<String, String> lost = new LinkedHashMap<>();
        wanted.forEach((name, value) -> {
            String nameText = SystemBytes.text(name);
            String valueText = SystemBytes.text(value);
            if (nameText != null && valueText != null) {
                builder.environment().put(nameText, valueText);
            } else if (!value.equals(own.get(name))) {
                lost.put(name, value);
            }
        });
        List<String> words =
                command.stream().map(SystemBytes::text).filter(Objects::nonNull).toList();
        builder.command(
                lost.isEmpty() && words.size() == command.size() ? words : decoded(command, wanted, lost.keySet()));
    }

    private static List<String> decoded(List<String> command, Map<String, String> wanted, Set<String> lost) {
        if (command.getFirst().contains("=")) {
            throw CommandFailure.notExecutable(
                    "cannot run a program with = in its name under the locale of this process;"
                            + " set the environment variable LC_ALL=C.UTF-8, or rename the program");
        }
        List<String> words = new ArrayList<>();
        OF_THE_SHELL.forEach(name -> words.addAll(List.of("-u", name)));
        words.add("--");
        // Others can read arguments, so these name only the variables that would not arrive otherwise.
        wanted.forEach((name, value) -> {
            if (lost.contains(name)
                    || OF_THE_SHELL.contains(name)
                    || !SHELL_NAME.matcher(name).matches()) {
                words.add(name + "=" + value);
            }
        });
        words.addAll(command);
        List<String> line = new ArrayList<>(DECODER);
        words.forEach(word -> line.add(escaped("'" + word.replace("'", "'\\''") + "'")));
        return line;
    }

    /** Returns ASCII, of which {@code printf %b} makes the bytes. */
    private static String escaped(String bytes) {
        StringBuilder ascii = new StringBuilder();
        for (int at = 0; at < bytes.length(); at++) {
            char one = bytes.charAt(at);
            ascii.append(one == '\\' ? "\\\\" : one > '~' ? "\\0" + Integer.toOctalString(one) : String.valueOf(one));
        }
        return ascii.toString();
    }
}
