package io.lockservice.client.cli.lock;

import io.lockservice.api.LockMode;
import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Problems;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.calls.ApiCall;
import io.lockservice.client.calls.LockApi;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Durations;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.internal.MachineName;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.lock.WaitResult;
import java.util.function.LongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockctl acquire}: takes a lock that a later command releases. */
@Command(
        name = "acquire",
        description = {
            "Acquires a lock for later steps of a script, and prints the HOLD that `lockctl renew` and `lockctl release` take.",
            "Nothing renews the lease for you, and nothing stops your work when it ends. For a single command, use `lockctl lock`.",
            "A wait goes on through outages of the cell. If --wait ends in one, the status is 3. After the end of --wait, Ctrl-C or TERM,"
                    + " lockctl leaves the queue. If it is killed or cannot reach the cell, it may still get the lock, until the lease ends at the latest."
        })
public final class AcquireCommand extends CellCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "the name of the lock")
    private String name = "";

    @Option(
            names = "--lease",
            required = true,
            paramLabel = "SECONDS",
            description = "how long the lock lasts after the grant and after each renewal, such as 10m; at most a day")
    private double leaseSeconds;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "how long to wait for the lock; 0 does not wait; default: no limit")
    private double waitSeconds = LockCommand.LONGEST_WAIT_SECONDS;

    @Option(names = "--shared", description = "shares the lock with others that also use --shared")
    private boolean shared;

    @Option(
            names = "--note",
            paramLabel = "TEXT",
            description = "text that others see with the lock, such as the URL of the job")
    private String note = "";

    @Option(
            names = "--lock-delay",
            paramLabel = "SECONDS",
            description = "how long nobody else can get the lock if the lease runs out; default 0")
    private double lockDelaySeconds;

    @Option(
            names = "--env",
            description =
                    "prints lines that set LOCKSERVICE_HOLD, LOCKSERVICE_TOKEN and LOCKSERVICE_SEQUENCER; the values need no quotes")
    private boolean printsVariables;

    @Option(
            names = {"-E", "--conflict-exit-code"},
            paramLabel = "STATUS",
            description = "the exit status if somebody else still has the lock when --wait is over; default 5")
    private int conflictStatus = ExitStatus.HELD;

    public AcquireCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        String lock = named(name);
        long limitMs = Durations.ms("--wait", waitSeconds, 0, LockCommand.LONGEST_WAIT_SECONDS);
        ExitStatus.check("--conflict-exit-code", conflictStatus, 0);
        if (printsVariables && shell().json()) {
            throw CommandFailure.usage("--env and --json cannot be used together");
        }
        try (LeasedWait wait = new LeasedWait(shell(), client, lock, request(lock))) {
            LockApi.Leased grant = wait.acquire(limitMs);
            shell().print(grant.json(), () -> print(grant));
            // Without the output, nobody could release the lock.
            if (!console().out().checkError()) {
                wait.keep();
            }
            return ExitStatus.DONE;
        } catch (LockServiceException refusal) {
            if (Problems.isCode(refusal, ProblemCode.SESSION_REQUIRED)) {
                throw CommandFailure.refused(
                        "cell-too-old", "the cell runs an earlier version; upgrade it, or use `lockctl lock`");
            } else if (!WaitResult.isBusy(refusal)) {
                throw refusal;
            }
            shell().failed(refusal);
            return conflictStatus;
        }
    }

    private LongFunction<ApiCall<LockApi.Leased>> request(String lock) {
        SessionOptions who = HoldOptions.session(leaseSeconds);
        LockOptions how = HoldOptions.lock(note, lockDelaySeconds);
        LockMode mode = shared ? LockMode.SHARED : LockMode.EXCLUSIVE;
        return waitMs -> LockApi.acquireWithLease(
                lock, mode, waitMs, how.note(), how.lockDelayMs(), who.leaseMs(), who.clientName(), MachineName.get());
    }

    private void print(LockApi.Leased grant) {
        if (printsVariables) {
            console().line(AcquiredHold.VARIABLE + "=" + grant.session());
            console().line("LOCKSERVICE_TOKEN=" + grant.token());
            console().line("LOCKSERVICE_SEQUENCER=" + grant.sequencer());
        } else {
            console().line(grant.session());
        }
    }
}
