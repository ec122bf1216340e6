package io.lockservice.client.cli;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;

/** Explains a command or an option that {@code lockctl} does not have. */
final class UnknownWords {
    /** For each command, the names that it has in other tools. */
    private static final Map<String, List<String>> SYNONYMS = Map.of(
            "cat", List.of("get", "read"),
            "put", List.of("set", "write", "create"),
            "rm", List.of("del", "delete", "remove"),
            "ls", List.of("list"),
            "release", List.of("unlock"),
            "status", List.of("info", "leader", "endpoint"),
            "backup", List.of("snapshot"),
            "transfer", List.of("move-leader"),
            "services", List.of("catalog"),
            "drain", List.of("maint"));

    /** Most shorter words are one letter away from some command. */
    private static final int MIN_TYPO_LENGTH = 4;

    private UnknownWords() {}

    /** Explains the first word that {@code command} did not understand. Other mistakes often only follow from that one. */
    static Optional<String> in(CommandLine command) {
        List<String> unmatched = command.getUnmatchedArguments();
        if (unmatched.isEmpty()) {
            return Optional.empty();
        }
        String word = unmatched.getFirst();
        if (word.startsWith("-")) {
            return Optional.of(option(word));
        } else if (command.getSubcommands().isEmpty()
                || !command.getCommandSpec().positionalParameters().isEmpty()) {
            return Optional.of("'" + word + "' is one argument too many");
        }
        Set<String> names = command.getSubcommands().keySet();
        Optional<String> meant = names.stream()
                .filter(name -> SYNONYMS.getOrDefault(name, List.of()).contains(word))
                .findFirst()
                .or(() -> names.stream()
                        .filter(name -> isTypo(word.toLowerCase(Locale.ROOT), name))
                        .findFirst());
        return Optional.of("there is no command '" + word + "'"
                + meant.map(name -> "; you may mean `" + name + "`").orElse(""));
    }

    /** Whether at most one letter is missing, added or wrong, or two adjacent letters are swapped. */
    private static boolean isTypo(String word, String name) {
        int at = Arrays.mismatch(word.toCharArray(), name.toCharArray());
        if (at < 0 || Math.max(word.length(), name.length()) < MIN_TYPO_LENGTH) {
            return at < 0;
        }
        String typed = word.substring(at);
        String right = name.substring(at);
        return rest(typed).equals(right)
                || typed.equals(rest(right))
                || rest(typed).equals(rest(right))
                || (typed.length() > 1 && right.equals("" + typed.charAt(1) + typed.charAt(0) + typed.substring(2)));
    }

    private static String rest(String text) {
        return text.isEmpty() ? text : text.substring(1);
    }

    /** Leaves out an attached value, which may be a secret. */
    static String option(String word) {
        return "Unknown option: '" + word.split("=", 2)[0] + "'";
    }
}
