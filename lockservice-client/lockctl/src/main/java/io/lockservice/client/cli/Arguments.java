package io.lockservice.client.cli;

import io.lockservice.client.cli.shell.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * A command line, split where the program begins that {@code lock}, {@code elect}, {@code once} or {@code register} runs. Left to itself, picocli
 * would look for options among the program's words, and replace {@code @file} by the content of that file.
 *
 * @param own the arguments of {@code lockctl} itself
 * @param program the program and its arguments; empty if there is none
 */
record Arguments(List<String> own, List<String> program) {
    private static final String END = "--";

    /** The label of the parameter that takes the program. */
    private static final String PROGRAM = "COMMAND";

    /** Splits {@code all}. Throws a usage error if it is unclear whom an argument is meant for. */
    static Arguments of(CommandSpec root, List<String> all) {
        CommandSpec command = root;
        int parameters = 0;
        boolean hasEnd = false;
        String unknown = null;
        for (int at = 0; at < all.size(); at++) {
            String word = all.get(at);
            CommandLine below = command.subcommands().get(word);
            if (!hasEnd && word.equals(END)) {
                hasEnd = true;
            } else if (!hasEnd && word.startsWith("-")) {
                OptionSpec option = command.optionsMap().get(word);
                at += option == null ? 0 : option.arity().min();
                if (unknown == null && !isOption(command, word)) {
                    unknown = word;
                }
            } else if (!hasEnd && below != null) {
                command = below.getCommandSpec();
            } else if (isProgram(command, parameters) || (hasEnd && isProgramAfterFile(command, all.subList(0, at)))) {
                List<String> program = all.subList(at, all.size());
                if (unknown != null && !hasEnd) {
                    // Nobody knows whether that option takes a value, so the program may begin elsewhere.
                    throw CommandFailure.usage(
                            UnknownWords.option(unknown) + "; see `" + command.qualifiedName() + " --help`");
                } else if (!hasEnd) {
                    program.forEach(new Unmarked(command, word)::check);
                }
                return new Arguments(all.subList(0, at), program);
            } else if (hasEnd || !word.startsWith("@")) {
                parameters++;
            }
        }
        return new Arguments(all, List.of());
    }

    /**
     * Returns the one of {@code commands} that follows the options of {@code root}. Null if there is none, or if something before it may
     * need all commands: help, a file of arguments, or a mistake.
     */
    static @Nullable String command(CommandSpec root, List<String> commands, List<String> all) {
        boolean isValue = false;
        for (String word : all) {
            if (commands.contains(word) || word.startsWith("@")) {
                return isValue || word.startsWith("@") ? null : word;
            }
            OptionSpec option = root.optionsMap().get(word.split("=", 2)[0]);
            if (isValue) {
                isValue = false;
            } else if (option == null || option.usageHelp() || option.versionHelp()) {
                return null;
            } else {
                isValue = option.arity().min() > 0 && !word.contains("=");
            }
        }
        return null;
    }

    /** Returns the line in a form in which picocli leaves the program's words as they are. */
    String[] forPicocli() {
        List<String> line = new ArrayList<>(own);
        if (!program.isEmpty() && !own.contains(END)) {
            line.add(END);
        }
        program.forEach(word -> line.add(word.startsWith("@") ? "@" + word : word));
        return line.toArray(String[]::new);
    }

    /** The value may be attached, as in {@code --wait=1} and {@code -E0}. */
    private static boolean isOption(CommandSpec command, String word) {
        return command.optionsMap().containsKey(word.split("=", 2)[0])
                || (word.length() > 1 && command.posixOptionsMap().containsKey(word.charAt(1)));
    }

    private static boolean isProgram(CommandSpec command, int index) {
        return command.positionalParameters().stream()
                .anyMatch(each ->
                        each.paramLabel().equals(PROGRAM) && each.index().contains(index));
    }

    /** A file of arguments may have had the parameters before the program. */
    private static boolean isProgramAfterFile(CommandSpec command, List<String> before) {
        return isProgram(command, Integer.MAX_VALUE) && before.stream().anyMatch(word -> word.startsWith("@"));
    }

    /** A program without {@code --} before it. A {@code --shared} or {@code --cell} after it may be meant for either side. */
    private record Unmarked(CommandSpec command, String program) {
        void check(String word) {
            OptionSpec option = word.startsWith(END) ? command.optionsMap().get(word.split("=", 2)[0]) : null;
            if (word.equals(END) || (option != null && !option.usageHelp() && !option.versionHelp())) {
                throw CommandFailure.usage("'" + (option == null ? word : option.longestName())
                        + "' may be meant for lockctl or for " + program
                        + "; write the options of lockctl first, then --, then the command");
            }
        }
    }
}
