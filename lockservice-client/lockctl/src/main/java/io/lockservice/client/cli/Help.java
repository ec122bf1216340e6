package io.lockservice.client.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Lays out {@code --help}. The description of each command has three parts: a summary, an indented example, and any number of paragraphs
 * with details. The help shows the details after the options.
 */
final class Help {
    /** The commands for one task. */
    record Group(String title, List<String> commands) {
        Group(String title, String commands) {
            this(title, List.of(commands.split(" ")));
        }
    }

    /** All commands, in the order of the help. */
    static final List<Group> GROUPS = List.of(
            new Group("Locks and elections", "lock elect acquire renew release locks sessions"),
            new Group("Scheduled jobs", "once jobs"),
            new Group("Files", "ls cat put edit rm mkdir stat watch export import history diff rollback"),
            new Group("Service discovery", "services resolve register deregister drain render"),
            new Group("Cell maintenance", "status members transfer may-stop upgrade backup bench"),
            new Group("Access control", "whoami app acl token certs"),
            new Group("Other", "completion"));

    private static final int WIDTH = 100;
    private static final String EXIT_STATUS =
            "Exit status: 0 done, 1 rejected (for example: not found), 2 invalid command line, 3 cell unreachable.";

    private Help() {}

    /** Prepares the help of {@code lockctl} and of all its commands. */
    static void layOut(CommandLine root) {
        UsageMessageSpec usage = root.getCommandSpec().usageMessage();
        String groups = GROUPS.stream()
                .map(group -> "  %-21s%s".formatted(group.title(), String.join(" ", group.commands())))
                .collect(Collectors.joining("%n"));
        usage.width(WIDTH)
                .abbreviateSynopsis(true)
                .synopsisSubcommandLabel("COMMAND")
                .optionListHeading("%nCommands:%n" + groups + "%n%nOptions of all commands:%n")
                .footer("", "Run `lockctl help COMMAND` for an example and the options of a command.", EXIT_STATUS);
        usage.sectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        usage.sectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST);
        root.getSubcommands().values().stream().distinct().forEach(Help::layOutCommand);
    }

    private static void layOutCommand(CommandLine line) {
        CommandSpec command = line.getCommandSpec();
        UsageMessageSpec usage = command.usageMessage();
        List<String> description = List.of(usage.description());
        List<String> footer = new ArrayList<>();
        description.subList(2, description.size()).forEach(paragraph -> footer.addAll(List.of("", paragraph)));
        footer.addAll(List.of("", EXIT_STATUS));
        usage.width(WIDTH)
                .abbreviateSynopsis(true)
                .description(description.get(0), "", "Example:", description.get(1), "")
                .footer(footer.toArray(String[]::new));
        line.getSubcommands().values().stream().distinct().forEach(Help::layOutCommand);
    }
}
