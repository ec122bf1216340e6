package io.lockservice.client.cli.history;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockservice.api.history.Moment;
import io.lockservice.api.history.RollbackStep;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.calls.HistoryApi;
import io.lockservice.client.cli.shell.Progress;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.cli.tree.ChangeReport;
import io.lockservice.client.cli.tree.TextDifference;
import io.lockservice.client.cli.tree.TreeCalls;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockctl rollback}: gives a file or tree the contents of a past moment. */
@Command(
        name = "rollback",
        description = {
            "Gives a file or directory the contents of a past moment. That is a new write, which can be undone"
                    + " too. It overwrites no change that somebody makes meanwhile.",
            "One transaction holds 500 changes with 1 MiB together. A larger rollback first prints a"
                    + " warning and the way back. One rollback covers up to 50,000 names with a history. It keeps a"
                    + " newer node whose lock is in use, and leaves alone what a deeper rule keeps no history of."
                    + " A dry run lists up to 1,000 changes, and does not check quotas.",
            "A moment means just after that revision or millisecond. A time without a zone is in this"
                    + " machine's zone, and today if it has no date. Ages, such as 1h30m or '2 days ago', use this"
                    + " machine's clock. lockctl refuses a date without a time, a time in the future, and a local time"
                    + " that a change of the clocks has left out or repeated."
        })
public final class RollbackCommand extends PastCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "a file or directory, which may have been deleted")
    private String name = "";

    @Option(names = "--to", required = true, paramLabel = Moments.LABEL, description = Moments.FORMS)
    private String givenTo = "";

    @Option(
            names = {"-n", "--dry-run"},
            description = "shows the differences, and changes nothing")
    private boolean isDryRun;

    @Option(names = "--atomic", description = "changes nothing if the changes do not fit into one transaction")
    private boolean isAtomic;

    @Option(
            names = "--unchanged-since",
            paramLabel = "REVISION",
            description = "changes nothing if it would undo a change that is newer than this revision")
    private @Nullable Long unchangedSince;

    @Option(names = "--quiet", description = "prints only a summary of the changes, and no progress")
    private boolean isQuiet;

    public RollbackCommand(Shell shell) {
        super(shell);
    }

    @Override
    void work(TreeCalls cell) throws InterruptedException {
        String top = named(name);
        Moment to = Moments.read(shell(), "--to", givenTo);
        HistoryApi.Rollback plan = cell.call(HistoryApi.planRollback(top, to, unchangedSince));
        ObjectNode summary = JsonNodeFactory.instance.objectNode();
        summary.set("to", Moments.json(to));
        List<String> kept = plan.changes().stream()
                .filter(RollbackCommand::isKept)
                .map(HistoryApi.Change::name)
                .toList();
        kept.forEach(summary.putArray("kept")::add);
        HistoryApi.Rollback result = plan;
        try (Progress progress = Progress.start(console(), cell.client().loop(), isQuiet)) {
            ChangeReport.announce("rollback", plan.transactions(), isAtomic, progress);
            kept.forEach(each ->
                    progress.note("not deleted: " + each + " (its lock is in use, or it has children that stay)"));
            if (!isDryRun && plan.count() > 0) {
                result = send(cell, to, plan, progress);
            }
        }
        summary.put("revision", result.revision())
                .put("transactions", result.transactions())
                .put("count", result.count())
                .put("dryRun", isDryRun);
        String undo =
                isDryRun || result.count() == 0 ? null : cell.undoCommand(top, plan.revision(), result.revision());
        report(cell, to, plan, result, summary.put("undo", undo));
        if (undo != null && !shell().json()) {
            console().line("to undo this: " + undo);
        }
    }

    /** Returns all parts as one. */
    private HistoryApi.Rollback send(TreeCalls cell, Moment to, HistoryApi.Rollback plan, Progress progress)
            throws InterruptedException {
        List<HistoryApi.Change> done = new ArrayList<>();
        int count = 0;
        int transactions = 0;
        long revision = plan.revision();
        String after = "";
        // It has no guard: one of the parts may have an unknown outcome, and others may write between them.
        String back = cell.rollbackCommand(named(name), Long.toString(plan.revision()));
        if (plan.transactions() > 1) {
            progress.warn("if it stops halfway, `" + back + " --dry-run` shows the way back");
        }
        try {
            do {
                progress.at("writing", count + " of " + plan.count() + " changes");
                HistoryApi.Rollback part = cell.call(
                        HistoryApi.rollBack(named(name), to, plan.revision(), plan.transactions() > 1, after));
                done.addAll(part.changes());
                count += part.count();
                transactions += part.transactions();
                revision = part.revision();
                after = part.next();
            } while (!after.isEmpty());
            return new HistoryApi.Rollback(done, count, transactions, revision, "");
        } catch (LockServiceException failure) {
            if (count > 0) {
                // A time such as 10m means another moment when the user repeats it.
                String again = cell.rollbackCommand(named(name), Moments.argument(to));
                progress.warn(
                        "stopped after " + (failure.outcomeUnknown() ? "at least " : "") + count + " of " + plan.count()
                                + " changes; `" + again + "` does the rest, and `" + back
                                + "` undoes them. Both also undo what others have changed there since, so look first with --dry-run");
            }
            throw failure;
        }
    }

    private void report(
            TreeCalls cell, Moment to, HistoryApi.Rollback plan, HistoryApi.Rollback result, ObjectNode summary)
            throws InterruptedException {
        Moment from = Moment.ofRevision(plan.revision());
        ChangeReport report = new ChangeReport(shell(), "name", isDryRun, isQuiet);
        List<HistoryApi.Change> changes =
                result.changes().stream().filter(each -> !isKept(each)).toList();
        for (HistoryApi.Change each : changes) {
            List<String> lines = report.showsLines(each.action())
                    ? TextDifference.between(cell.content(each.name(), from), cell.content(each.name(), to))
                    : List.of();
            report.add(each.action(), each.name(), HistoryApi.kindOf(each.kind()), lines);
        }
        int unlisted = result.count() - changes.size();
        report.finish(
                summary,
                (unlisted > 0 ? unlisted + " more are not listed; " : "") + "from " + Moments.text(from) + " back to "
                        + Moments.text(to));
    }

    private static boolean isKept(HistoryApi.Change change) {
        return change.action().equals(RollbackStep.Action.KEEP.label());
    }
}
