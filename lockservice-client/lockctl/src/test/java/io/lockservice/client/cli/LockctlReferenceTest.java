package io.lockservice.client.cli;

import io.lockservice.client.cli.shell.Console;
import io.lockservice.reference.CommandReference;
import io.lockservice.reference.ReferencePage;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

/** Generates {@code docs/reference/lockctl.md} from the help texts of the commands. */
class LockctlReferenceTest {
    private static final ReferencePage PAGE = new ReferencePage("lockctl.md");

    @Test
    void thePageIsCurrent() throws IOException {
        Console console = new Console(InputStream.nullInputStream(), System.out, System.err, Map.of(), false);
        CommandSpec lockctl = new Lockctl(console).line().getCommandSpec();
        StringBuilder index = new StringBuilder("| command | what it does |\n| --- | --- |\n");
        StringBuilder sections = new StringBuilder();
        CommandReference.subcommands(lockctl).forEach(command -> {
            String summary = command.usageMessage().description()[0].split("\\. ", 2)[0];
            index.append("| [`" + command.name() + "`](#lockctl-" + command.name() + ") | "
                    + ReferencePage.sentence(summary) + " |\n");
            sections.append(CommandReference.sections(command, "##"));
        });
        PAGE.expect("index", index);
        PAGE.expect("options", CommandReference.arguments(lockctl));
        String commands = sections.toString();
        StringBuilder frequent = new StringBuilder();
        for (String option : List.of("--stale", "--reason TEXT")) {
            String item = ReferencePage.findAll("(?m)^(- `" + option + "`: .*\n)", commands)
                    .get(0);
            frequent.append(item);
            commands = commands.replace(item, "- [`" + option + "`](#options-of-many-commands)\n");
        }
        PAGE.expect("frequent options", frequent);
        PAGE.expect("commands", commands);
    }
}
