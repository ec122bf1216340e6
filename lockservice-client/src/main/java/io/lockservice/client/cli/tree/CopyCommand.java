package io.lockservice.client.cli.tree;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockservice.api.NodeKind;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Stat;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Progress;
import io.lockservice.client.cli.shell.Shell;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What {@code export} and {@code import} share: their options, and how they report. */
abstract class CopyCommand extends CellCommand {
    @Option(
            names = {"-n", "--dry-run"},
            description = "shows the differences, and changes nothing")
    private boolean isDryRun;

    @Option(names = "--prune", description = "also deletes in the target what the source does not have")
    private boolean prunes;

    @Mixin
    private final Exclusions exclusions = new Exclusions();

    @Option(names = "--quiet", description = "prints only a summary of the changes, and no progress")
    private boolean isQuiet;

    /** Reads the old or the new content of a file that would be updated. */
    interface Contents {
        byte[] of(TreeChange change) throws InterruptedException;
    }

    CopyCommand(Shell shell) {
        super(shell);
    }

    /** Copies, or throws. */
    abstract void copy(TreeCalls cell, Progress progress) throws InterruptedException;

    @Override
    protected final int run(LockServiceClient client) throws InterruptedException {
        try (Progress progress = Progress.start(console(), client.loop(), isQuiet)) {
            copy(new TreeCalls(shell(), client), progress);
        }
        return ExitStatus.DONE;
    }

    final boolean isDryRun() {
        return isDryRun;
    }

    final boolean prunes() {
        return prunes;
    }

    final Exclusions exclusions() {
        return exclusions;
    }

    /** Throws unless the node is a directory. */
    static void requireDirectory(Stat stat) {
        if (stat.kind() != NodeKind.DIRECTORY) {
            String what = stat.childCount() == 0
                    ? " is not a directory; `lockctl put` and `lockctl cat` copy one file"
                    : " is a file with children, which a local file cannot be; docs/using/zookeeper-move.md says how to copy znodes";
            throw CommandFailure.refused(ProblemCode.NOT_A_DIRECTORY.label(), stat.name() + what);
        }
    }

    /** Prints the changes that were made, or in a dry run those that would be. {@code summary} has further fields of the JSON. */
    final void report(List<TreeChange> changes, ObjectNode summary, Contents before, Contents after)
            throws InterruptedException {
        ArrayNode listed = JsonNodeFactory.instance.arrayNode();
        for (TreeChange change : isQuiet ? List.<TreeChange>of() : changes) {
            List<String> difference = isDryRun && change.action() == TreeChange.Action.UPDATE
                    ? difference(change, before, after)
                    : List.of();
            if (shell().json()) {
                listed.add(json(change, difference));
            } else {
                console().line(change.action().label() + "  " + shown(change));
                difference.forEach(line -> console().line("    " + Console.plain(line)));
            }
        }
        List<String> counts = new ArrayList<>();
        for (TreeChange.Action action : TreeChange.Action.values()) {
            long count =
                    changes.stream().filter(each -> each.action() == action).count();
            summary.put(action.label() + "d", count);
            counts.add(count + " " + (isDryRun ? "to " + action.label() : action.label() + "d"));
        }
        summary.put("dryRun", isDryRun);
        if (!isQuiet) {
            summary.set("changes", listed);
        }
        String sum = changes.isEmpty() ? "no differences" : String.join(", ", counts);
        shell().print(summary, () -> console().line(sum + "; revision " + summary.path("revision")));
    }

    private static List<String> difference(TreeChange change, Contents before, Contents after)
            throws InterruptedException {
        return change.oldLength() > TextDifference.MOST_BYTES
                ? TextDifference.ofSizes(change.oldLength(), change.entry().length())
                : TextDifference.between(before.of(change), after.of(change));
    }

    private static String shown(TreeChange change) {
        return Console.plain(change.path().isEmpty() ? "." : change.path())
                + (change.entry().isDirectory() ? "/" : "");
    }

    private static ObjectNode json(TreeChange change, List<String> difference) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("action", change.action().label())
                .put("path", change.path())
                .put("kind", (change.entry().isDirectory() ? NodeKind.DIRECTORY : NodeKind.FILE).label());
        if (!difference.isEmpty()) {
            difference.forEach(json.putArray("difference")::add);
        }
        return json;
    }
}
