package io.lockservice.client.cli;

import java.util.Set;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;

/**
 * Runs a command unless an argument that names files is empty. That is usually a script's variable without a value, and would be taken for
 * the working directory, or would exclude nothing from a pruning.
 */
final class EmptyArguments implements IExecutionStrategy {
    private static final Set<String> LABELS = Set.of("FILE", "DIR", "TEMPLATE", "PATTERN");

    @Override
    public int execute(ParseResult parsed) {
        for (ParseResult command = parsed; command != null; command = command.subcommand()) {
            for (ArgSpec argument : command.matchedArgs()) {
                if (LABELS.contains(argument.paramLabel())
                        && argument.originalStringValues().contains("")) {
                    String name = argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
                    throw new ParameterException(command.commandSpec().commandLine(), name + " is empty; give a value");
                }
            }
        }
        return new RunLast().execute(parsed);
    }
}
