package io.lockservice.client.cli;

import java.util.List;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;

/** Runs a command unless one of its arguments would name something else than the user meant. */
final class ArgumentChecks implements IExecutionStrategy {
    private static final Set<String> LABELS = Set.of("FILE", "DIR", "TEMPLATE", "PATTERN");

    @Override
    public int execute(ParseResult parsed) {
        refuseLostCharacters(parsed);
        refuseEmptyFileNames(parsed);
        if (parsed.asCommandLineList().stream().anyMatch(CommandLine::isUsageHelpRequested)) {
            Help.layOut(parsed.commandSpec().commandLine());
        }
        return new RunLast().execute(parsed);
    }

    /** Checks the words from a file of arguments. Picocli reads that file as UTF-8, and replaces bytes that are invalid. */
    private static void refuseLostCharacters(ParseResult parsed) {
        List<String> typed = parsed.originalArgs();
        for (String word : parsed.expandedArgs()) {
            // The typed words of a program may have any bytes. One that begins with @ was given a second @.
            if (word.contains("\ufffd") && !typed.contains(word) && !typed.contains("@" + word)) {
                throw new ParameterException(
                        parsed.commandSpec().commandLine(),
                        "'" + word + "' in the file of arguments has lost characters;" + " write the file in UTF-8");
            }
        }
    }

    /**
     * Checks the arguments that name files. An empty one is usually a script's variable without a value. It would be taken for the working
     * directory, or would exclude nothing from a pruning.
     */
    private static void refuseEmptyFileNames(ParseResult parsed) {
        for (ParseResult command = parsed; command != null; command = command.subcommand()) {
            for (ArgSpec argument : command.matchedArgs()) {
                if (LABELS.contains(argument.paramLabel())
                        && argument.originalStringValues().contains("")) {
                    String name = argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
                    throw new ParameterException(command.commandSpec().commandLine(), name + " is empty; give a value");
                }
            }
        }
    }
}
