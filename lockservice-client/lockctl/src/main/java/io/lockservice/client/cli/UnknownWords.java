package io.lockservice.client.cli;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.UnmatchedArgumentException;

/** Explains a command or an option that {@code lockctl} does not have. */
final class UnknownWords {
    /** What other tools call the commands. */
    private static final Map<String, String> MEANT = Map.of(
            "get", "cat", "read", "cat", "set", "put", "write", "put", "create", "put", "del", "rm", "delete", "rm",
            "remove", "rm", "list", "ls", "unlock", "release");

    private UnknownWords() {}

    /** Explains the first word that {@code command} did not understand. Other mistakes often only follow from that one. */
    static Optional<String> in(CommandLine command) {
        List<String> unmatched = command.getUnmatchedArguments();
        if (unmatched.isEmpty()) {
            return Optional.empty();
        }
        String word = unmatched.get(0);
        if (word.startsWith("-")) {
            return Optional.of(option(word));
        } else if (command.getSubcommands().isEmpty()
                || !command.getCommandSpec().positionalParameters().isEmpty()) {
            return Optional.of("'" + word + "' is one argument too many");
        }
        String meant = MEANT.get(word);
        List<String> similar = meant != null && command.getSubcommands().containsKey(meant)
                ? List.of(meant)
                : new UnmatchedArgumentException(command, unmatched).getSuggestions();
        return Optional.of("there is no command '" + word + "'"
                + (similar.isEmpty() ? "" : "; you may mean `" + similar.get(0) + "`"));
    }

    /** Leaves out an attached value, which may be a secret. */
    static String option(String word) {
        return "Unknown option: '" + word.split("=", 2)[0] + "'";
    }
}
