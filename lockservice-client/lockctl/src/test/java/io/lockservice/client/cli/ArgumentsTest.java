package io.lockservice.client.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.client.cli.lock.LockCommand;
import io.lockservice.client.cli.registry.RegisterCommand;
import io.lockservice.client.cli.shell.CellOptions;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.Shell;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class ArgumentsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    lock /n -- job --wait 1 -- @f                 | job --wait 1 -- @f
                    lock /n --wait 1 --shared job -l --help       | job -l --help
                    lock --wait=1 /n job --version -E @f          | job --version -E @f
                    --cell lock --json lock --note lock /n lock   | lock
                    lock -- /n job --json                         | job --json
                    lock /n -- -job                               | -job
                    lock @options /n job                          | job
                    lock @options-and-name -- job @f              | job @f
                    register --tag a web --port 1 one job --other | job --other
                    lock /n --                                    | ''
                    """)
    void theProgramBeginsAfterTheParametersOfItsCommand(String line, String program) {
        CellOptions options = new CellOptions();
        Shell shell =
                new Shell(new Console(InputStream.nullInputStream(), System.out, System.err, Map.of(), false), options);
        CommandLine root = new CommandLine(options)
                .addSubcommand(new LockCommand(shell))
                .addSubcommand(new RegisterCommand(shell));
        Arguments split = Arguments.of(root.getCommandSpec(), List.of(line.split(" ")));
        assertEquals(program, String.join(" ", split.program()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    cat ls                              | cat
                    --cell a:1 --json --timeout=1 ls cat | ls
                    --cell=a:1 cat --help               | cat
                    --help cat                          |
                    -V cat                              |
                    --cell ls cat                       |
                    --cell @more cat                    |
                    @options cat                        |
                    --other cat                         |
                    other cat                           |
                    -- cat                              |
                    --json                              |
                    """)
    void theCommandIsFoundBehindTheGlobalOptions(String line, @Nullable String command) {
        CommandSpec root = new CommandLine(new CellOptions()).getCommandSpec().mixinStandardHelpOptions(true);
        assertEquals(command, Arguments.command(root, List.of("cat", "ls"), List.of(line.split(" "))));
    }
}
