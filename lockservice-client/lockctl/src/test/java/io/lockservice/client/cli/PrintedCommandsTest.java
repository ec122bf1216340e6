package io.lockservice.client.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.cli.shell.Console;
import io.lockservice.reference.CommandReference;
import io.lockservice.reference.ReferencePage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Checks the commands that the help and the manual's prose print against the parser. */
class PrintedCommandsTest {
    private static CommandLine lockctl() {
        return new Lockctl(new Console(InputStream.nullInputStream(), System.out, System.err, Map.of(), false)).line();
    }

    @Test
    void eachCommandHasAnExampleThatParses() {
        CommandReference.subcommands(lockctl().getCommandSpec())
                .flatMap(command -> Stream.concat(Stream.of(command), CommandReference.subcommands(command)))
                .forEach(command -> {
                    String example = command.usageMessage().description()[1];
                    assertTrue(example.startsWith("  ") && example.contains(command.qualifiedName()), example);
                    String arguments =
                            ReferencePage.findAll("lockctl ([^)]*)", example).get(0);
                    lockctl()
                            .parseArgs(ReferencePage.findAll("('[^']*'|\\S+)", arguments)
                                    .toArray(String[]::new));
                });
    }

    /** Prose often leaves out the arguments, so this checks only that the commands and options exist. */
    @Test
    void theProseNamesOnlyCommandsAndOptionsThatExist() throws IOException {
        CommandSpec root = lockctl().getCommandSpec();
        List<String> unknown = new ArrayList<>();
        try (Stream<Path> files = Files.walk(ReferencePage.ROOT.resolve("docs"))) {
            for (Path page : Stream.concat(Stream.of(ReferencePage.ROOT.resolve("README.md")), files)
                    .filter(file -> file.toString().endsWith(".md"))
                    .toList()) {
                ReferencePage.findAll("`lockctl ([^`]+)`", Files.readString(page)).stream()
                        .filter(line -> !exists(root, line.strip().split("\\s+")))
                        .forEach(line -> unknown.add(page.getFileName() + ": " + line));
            }
        }
        assertEquals(List.of(), unknown);
    }

    private static boolean exists(CommandSpec root, String[] words) {
        CommandSpec command = root;
        for (int at = 0; at < words.length && !words[at].matches("--|[|>]|help|version|health"); at++) {
            CommandLine below = command.subcommands().get(words[at]);
            if (below != null) {
                command = below.getCommandSpec();
            } else if (words[at].matches("--?\\w.*")) {
                OptionSpec option = command.optionsMap().get(words[at].split("=", 2)[0]);
                if (option == null) {
                    return false;
                }
                at += words[at].contains("=") ? 0 : option.arity().min();
            } else if (command.positionalParameters().isEmpty() && words[at].matches("[a-z-]+")) {
                return false;
            }
        }
        return true;
    }
}
