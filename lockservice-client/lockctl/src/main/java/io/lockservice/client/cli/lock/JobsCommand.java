package io.lockservice.client.cli.lock;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.calls.JobApi;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.Durations;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.cli.shell.Table;
import io.lockservice.client.protocol.UtcTime;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockctl jobs}: lists the records of scheduled jobs. */
@Command(
        name = "jobs",
        description = {
            "Lists scheduled jobs with their last success and last failure.",
            "  lockctl jobs /ls/local/app --overdue",
            "STATUS is that of the latest tick: running, completed, failed after its last attempt, or due for another attempt. To delete"
                    + " the record of a job, use `lockctl rm NAME`."
        })
public final class JobsCommand extends CellCommand {
    @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", description = "only jobs at and below this name")
    private String prefix = "/ls/local";

    @Option(names = "--overdue", description = "only jobs that have not succeeded in time")
    private boolean onlyOverdue;

    public JobsCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        List<JobApi.Job> jobs = shell().all(client, JobApi.listJobs(named(prefix), onlyOverdue), JobApi.JobPage::jobs);
        shell().print(Shell.listed("jobs", jobs, JobApi.Job::json), () -> {
            Table table = new Table(console(), "NAME", "TICK", "STATUS", "LAST SUCCESS", "LAST FAILURE");
            jobs.forEach(job -> table.row(
                    job.name(),
                    Long.toString(job.tick()),
                    status(job),
                    text(job.lastSuccess()),
                    text(job.lastFailure())));
            table.print();
        });
        return ExitStatus.DONE;
    }

    private static String status(JobApi.Job job) {
        JobApi.Run running = job.running();
        return job.status() + (running == null ? "" : " on " + running.host()) + (job.overdue() ? ", overdue" : "");
    }

    private static String text(JobApi.@Nullable Run run) {
        if (run == null) {
            return "";
        }
        return UtcTime.format(run.startedAt()) + " on " + run.host()
                + (run.durationMs() == null ? "" : " in " + Durations.text(run.durationMs()))
                + (run.message().isEmpty() ? "" : ": " + run.message());
    }
}
