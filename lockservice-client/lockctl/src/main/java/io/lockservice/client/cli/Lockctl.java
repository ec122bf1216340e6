package io.lockservice.client.cli;

import io.lockservice.api.ProblemCode;
import io.lockservice.client.cli.acl.AclCommand;
import io.lockservice.client.cli.acl.AppAddCommand;
import io.lockservice.client.cli.acl.AppCommand;
import io.lockservice.client.cli.acl.AppRemoveCommand;
import io.lockservice.client.cli.acl.CheckCommand;
import io.lockservice.client.cli.acl.GrantCommand;
import io.lockservice.client.cli.acl.ListingCommand;
import io.lockservice.client.cli.acl.RuleCommand;
import io.lockservice.client.cli.acl.SetCommand;
import io.lockservice.client.cli.acl.ShowCommand;
import io.lockservice.client.cli.cell.BackupCommand;
import io.lockservice.client.cli.cell.BenchCommand;
import io.lockservice.client.cli.cell.CertsCommand;
import io.lockservice.client.cli.cell.MayStopCommand;
import io.lockservice.client.cli.cell.MembersCommand;
import io.lockservice.client.cli.cell.StatusCommand;
import io.lockservice.client.cli.cell.TokenCommand;
import io.lockservice.client.cli.cell.TransferCommand;
import io.lockservice.client.cli.cell.UpgradeCommand;
import io.lockservice.client.cli.cell.WhoamiCommand;
import io.lockservice.client.cli.history.DiffCommand;
import io.lockservice.client.cli.history.HistoryCommand;
import io.lockservice.client.cli.history.RollbackCommand;
import io.lockservice.client.cli.lock.AcquireCommand;
import io.lockservice.client.cli.lock.ElectCommand;
import io.lockservice.client.cli.lock.JobsCommand;
import io.lockservice.client.cli.lock.LockCommand;
import io.lockservice.client.cli.lock.LocksCommand;
import io.lockservice.client.cli.lock.OnceCommand;
import io.lockservice.client.cli.lock.ReleaseCommand;
import io.lockservice.client.cli.lock.RenewCommand;
import io.lockservice.client.cli.lock.SessionsCommand;
import io.lockservice.client.cli.node.CatCommand;
import io.lockservice.client.cli.node.EditCommand;
import io.lockservice.client.cli.node.LsCommand;
import io.lockservice.client.cli.node.MkdirCommand;
import io.lockservice.client.cli.node.PutCommand;
import io.lockservice.client.cli.node.RmCommand;
import io.lockservice.client.cli.node.StatCommand;
import io.lockservice.client.cli.node.WatchCommand;
import io.lockservice.client.cli.registry.DeregisterCommand;
import io.lockservice.client.cli.registry.DrainCommand;
import io.lockservice.client.cli.registry.RegisterCommand;
import io.lockservice.client.cli.registry.ResolveCommand;
import io.lockservice.client.cli.registry.ServicesCommand;
import io.lockservice.client.cli.render.RenderCommand;
import io.lockservice.client.cli.shell.CellOptions;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.Durations;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.cli.shell.StaleOption;
import io.lockservice.client.cli.tree.ExportCommand;
import io.lockservice.client.cli.tree.ImportCommand;
import io.lockservice.text.SystemText;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;

/** The command {@code lockctl} with all its subcommands. Every run creates a new one. */
@Command(
        name = "lockctl",
        description = "The command line client of lockservice, a distributed lock and name service.",
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        versionProvider = Lockctl.Version.class,
        sortOptions = false)
final class Lockctl {
    private static final int INTERRUPTED = 130;
    private static final String[] VERSION = {"--version"};

    /** The commands without {@code completion}, which needs all others. */
    private static final List<String> COMMANDS = Help.GROUPS.stream()
            .flatMap(group -> group.commands().stream())
            .filter(name -> !name.equals("completion"))
            .toList();

    /** The commands and subcommands that only read, and so have {@link StaleOption}. */
    private static final Set<String> READING = Set.of(
            "status",
            "ls",
            "cat",
            "stat",
            "export",
            "history",
            "history rules",
            "diff",
            "acl show",
            "acl test",
            "locks",
            "jobs",
            "sessions",
            "services",
            "resolve",
            "members",
            "members list",
            "backup",
            "whoami");

    /** Dashes that word processors and web pages put in place of one or two hyphens. */
    private static final Pattern DASH = Pattern.compile("[\\u2010-\\u2015\\u2212]");

    @Mixin
    private final CellOptions options = new CellOptions();

    private final Console console;
    private final Shell shell;

    Lockctl(Console console) {
        this.console = console;
        this.shell = new Shell(console, options);
    }

    /**
     * Runs one command line and returns its exit status.
     *
     * @param encoding the character set from which the arguments were decoded
     */
    static int run(Console console, String[] given, @Nullable String encoding) {
        Lockctl root = new Lockctl(console);
        String[] arguments = withoutShorthand(given);
        CommandLine line = root.line(arguments);
        Arguments split;
        try {
            split = Arguments.of(line.getCommandSpec(), List.of(arguments));
        } catch (CommandFailure unclear) {
            return root.shell.failed(unclear);
        }
        @Nullable String lost = SystemText.problem(split.own(), System.getProperty("user.dir"), encoding);
        if (lost != null) {
            // With damaged arguments, it could change another node than the user meant.
            console.note(lost);
            return ExitStatus.USAGE;
        }
        int status = line.execute(split.forPicocli());
        console.out().flush();
        if (console.out().checkError() && status == ExitStatus.DONE) {
            if (!console.isReaderGone()) {
                console.note("the output is incomplete: writing it failed");
            }
            return ExitStatus.REFUSED;
        }
        return status;
    }

    /** Replaces {@code help}, {@code version} and {@code health}, which other tools have as commands. */
    private static String[] withoutShorthand(String[] arguments) {
        List<String> words = new ArrayList<>(List.of(arguments));
        List<String> shorthands = List.of("help", "version", "health");
        // Describing the options costs startup time, and most command lines have no such word.
        String word = Collections.disjoint(words, shorthands)
                ? null
                : Arguments.command(CommandSpec.forAnnotatedObject(new CellOptions()), shorthands, words);
        if ("help".equals(word)) {
            words.remove(word);
            words.add("--help");
        } else if (word != null) {
            words.set(words.indexOf(word), word.equals("health") ? "status" : "--version");
        }
        return words.toArray(String[]::new);
    }

    /**
     * Describes the command line to picocli. Describing all commands takes longer than most of them run, so the others are left
     * out if the arguments clearly name one.
     */
    CommandLine line(String... arguments) {
        CommandLine line = new CommandLine(this);
        String named = Arguments.command(line.getCommandSpec(), COMMANDS, List.of(arguments));
        if (named != null) {
            line.addSubcommand(command(named));
        } else if (!Arrays.equals(arguments, VERSION)) {
            COMMANDS.forEach(each -> line.addSubcommand(command(each)));
            line.addSubcommand(new CompletionCommand(console));
        }
        offerStale(line, "");
        return line.setCaseInsensitiveEnumValuesAllowed(true)
                // All options with a fraction are durations.
                .registerConverter(double.class, Durations::seconds)
                .registerConverter(Double.class, Durations::seconds)
                .registerConverter(int.class, number(Integer::valueOf))
                .registerConverter(Integer.class, number(Integer::valueOf))
                .registerConverter(long.class, number(Long::valueOf))
                .registerConverter(Long.class, number(Long::valueOf))
                .setOut(new PrintWriter(console.out(), true, StandardCharsets.UTF_8))
                .setErr(new PrintWriter(console.err(), true, StandardCharsets.UTF_8))
                .setColorScheme(CommandLine.Help.defaultColorScheme(console.colour() ? Ansi.ON : Ansi.OFF))
                .setExecutionStrategy(new ArgumentChecks())
                .setParameterExceptionHandler(this::reportUsageError)
                .setExecutionExceptionHandler((failure, failed, _) -> reportFailure(failure, failed));
    }

    private void offerStale(CommandLine parent, String prefix) {
        parent.getSubcommands().forEach((name, command) -> {
            if (READING.contains(prefix + name)) {
                command.addMixin("stale", options.stale());
            }
            offerStale(command, name + " ");
        });
    }

    private Object command(String name) {
        return switch (name) {
            case "status" -> new StatusCommand(shell);
            case "ls" -> new LsCommand(shell);
            case "cat" -> new CatCommand(shell);
            case "put" -> new PutCommand(shell);
            case "edit" -> new EditCommand(shell);
            case "rm" -> new RmCommand(shell);
            case "mkdir" -> new MkdirCommand(shell);
            case "stat" -> new StatCommand(shell);
            case "watch" -> new WatchCommand(shell);
            case "export" -> new ExportCommand(shell);
            case "import" -> new ImportCommand(shell);
            case "history" ->
                new CommandLine(new HistoryCommand(shell))
                        .addSubcommand(new HistoryCommand.Rules(shell))
                        .addSubcommand(new HistoryCommand.Keep(shell))
                        .addSubcommand(new HistoryCommand.Erase(shell));
            case "diff" -> new DiffCommand(shell);
            case "rollback" -> new RollbackCommand(shell);
            case "acl" ->
                new CommandLine(new AclCommand())
                        .addSubcommand(new GrantCommand.Grant(shell))
                        .addSubcommand(new GrantCommand.Revoke(shell))
                        .addSubcommand(new ListingCommand.Add(shell))
                        .addSubcommand(new ListingCommand.Remove(shell))
                        .addSubcommand(new RuleCommand(shell))
                        .addSubcommand(new SetCommand(shell))
                        .addSubcommand(new ShowCommand(shell))
                        .addSubcommand(new AclCommand.Test(shell))
                        .addSubcommand(new CheckCommand(shell));
            case "app" ->
                new CommandLine(new AppCommand())
                        .addSubcommand(new AppAddCommand(shell))
                        .addSubcommand(new AppRemoveCommand(shell));
            case "lock" -> new LockCommand(shell);
            case "elect" -> new ElectCommand(shell);
            case "once" -> new OnceCommand(shell);
            case "jobs" -> new JobsCommand(shell);
            case "locks" -> new LocksCommand(shell);
            case "sessions" -> new SessionsCommand(shell);
            case "acquire" -> new AcquireCommand(shell);
            case "renew" -> new RenewCommand(shell);
            case "release" -> new ReleaseCommand(shell);
            case "services" -> new ServicesCommand(shell);
            case "drain" -> new DrainCommand(shell);
            case "resolve" -> new ResolveCommand(shell);
            case "register" -> new RegisterCommand(shell);
            case "deregister" -> new DeregisterCommand(shell);
            case "render" -> new RenderCommand(shell);
            case "members" ->
                new CommandLine(new MembersCommand(shell))
                        .addSubcommand(new MembersCommand.ListMembers(shell))
                        .addSubcommand(new MembersCommand.Add(shell))
                        .addSubcommand(new MembersCommand.Promote(shell))
                        .addSubcommand(new MembersCommand.Demote(shell))
                        .addSubcommand(new MembersCommand.Remove(shell));
            case "may-stop" -> new MayStopCommand(shell);
            case "transfer" -> new TransferCommand(shell);
            case "upgrade" -> new CommandLine(new UpgradeCommand()).addSubcommand(new UpgradeCommand.Finish(shell));
            case "backup" -> new BackupCommand(shell);
            case "bench" -> new BenchCommand(shell);
            case "whoami" -> new WhoamiCommand(shell);
            case "token" -> new TokenCommand(shell);
            case "certs" -> new CertsCommand(shell);
            default -> throw new IllegalArgumentException(name);
        };
    }

    private static <T> ITypeConverter<T> number(Function<String, T> conversion) {
        return text -> {
            try {
                return conversion.apply(text.strip());
            } catch (NumberFormatException notOne) {
                throw new TypeConversionException("'" + text + "' is not a whole number such as 8080");
            }
        };
    }

    private int reportFailure(Exception failure, CommandLine failed) {
        if (failure instanceof InterruptedException) {
            return INTERRUPTED;
        }
        boolean staleMayWork = ExitStatus.code(failure).equals(ProblemCode.NO_LEADER.label())
                && failed.getCommandSpec().findOption(StaleOption.NAME) != null
                && !(failed.getCommand() instanceof StatusCommand)
                && !options.stale().isGiven();
        return shell.failed(
                failure,
                staleMayWork
                        ? ". Add --stale to read without a leader"
                        : options.fence().advice(ExitStatus.code(failure)));
    }

    private int reportUsageError(ParameterException wrong, String[] given) {
        String command = wrong.getCommandLine().getCommandSpec().qualifiedName();
        String problem = Arrays.stream(given)
                .filter(argument -> DASH.matcher(argument).lookingAt())
                .findFirst()
                .map(argument -> "'" + argument + "' starts with a typographic dash; use a hyphen (-)")
                .or(() -> UnknownWords.in(wrong.getCommandLine()))
                .orElseGet(() ->
                        String.valueOf(wrong.getMessage()).lines().findFirst().orElse(""));
        console.note(problem + "; see `" + command + " --help`");
        return ExitStatus.USAGE;
    }

    /** Reads the version from the jar's manifest. Scripts take it from the second word of the line. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            @Nullable String version = Lockctl.class.getPackage().getImplementationVersion();
            String name = "lockctl " + (version == null ? "unreleased" : version);
            return new String[] {name + " (protocol " + io.lockservice.wire.Version.CURRENT + ")"};
        }
    }
}
