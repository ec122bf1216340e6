package io.lockservice.client.cli.lock;

import io.lockservice.api.LockMode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Durations;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.coordination.DistributedSemaphore;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.lock.LockWait;
import io.lockservice.client.lock.WaitResult;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code lockctl lock}: runs a program while it holds a lock. */
@Command(
        name = "lock",
        description = {
            "Acquires a lock, runs COMMAND while the lock is held, and returns the exit status of COMMAND.",
            "COMMAND gets the environment variables LOCKSERVICE_TOKEN, LOCKSERVICE_SEQUENCER, LOCKSERVICE_LOCK,"
                    + " LOCKSERVICE_CELL and LOCKSERVICE_RUN. If the lock may be lost, COMMAND and the processes that it has"
                    + " started are stopped (TERM, then KILL) before anyone else can get the lock, and the exit status is not 0.",
            "Once it has reached the cell, lockctl waits through outages, and joins the end of the queue again if its"
                    + " session expires. If --wait ends in an outage, the status is 3, whatever -E says."
                    + " If the lock may be lost, KILL comes after --grace, but at the latest half a second before the lease"
                    + " ends, or a tenth of the lease if that is less. --lease and --min-hold take up to a day, and"
                    + " --lock-delay up to a minute.",
            "Ctrl-C, TERM, HUP and most other signals stop COMMAND too, except for those in --forward-signal."
                    + " COMMAND gets TERM, unless the signal has reached it already."
                    + " lockctl keeps the lock until all processes have ended, and sends KILL after --stop-timeout."
                    + " After a second Ctrl-C, or once the lock may be lost, only --grace is left."
                    + " lockctl then releases the lock, and"
                    + " returns 128 plus the signal's number. If the cell does not answer within 5 s, the lock stays"
                    + " until the lease ends. As the"
                    + " first process of a container, lockctl also stops orphans, which remain as zombies without"
                    + " `docker run --init`.",
            "COMMAND gets its arguments byte for byte, your environment and your three standard streams."
                    + " You can leave out --, unless the arguments include it or a long option of lockctl. If they"
                    + " are invalid in Java's locale, lockctl starts COMMAND through /bin/sh and env on Linux, and ps"
                    + " briefly shows variables such as db.password; other systems refuse them. A lockctl inside"
                    + " COMMAND uses the same certificate and token file, and the replicas that were known at its"
                    + " start. So restart COMMAND after you have replaced all replicas.",
            "After lockctl has ended, the cell keeps the lock for the rest of --min-hold, also through a change of leader."
                    + " The hold ends early if"
                    + " COMMAND cannot be started, the lock is released by force, or the lease runs out. --permits"
                    + " shares its semaphore with Java's DistributedSemaphore. "
                    + "While the semaphore is in use, a call with another number of permits"
                    + " fails at once with status 1, whatever -E says.",
            "`lockctl elect` and `lockctl register` pass arguments, streams and signals to COMMAND in the same way."
        })
public final class LockCommand extends CellCommand {
    static final double LONGEST_WAIT_SECONDS = 1e9;
    private static final double LONGEST_HOLD_SECONDS = 86_400;
    private static final int MAX_PERMITS = 1_000;

    @Mixin
    private final HoldOptions options = new HoldOptions();

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "how long to wait for the lock; 0 does not wait; default: no limit, or 0 with --min-hold")
    private @Nullable Double waitSeconds;

    @Option(names = "--shared", description = "shares the lock with others that also use --shared")
    private boolean shared;

    @Option(
            names = "--permits",
            paramLabel = "NUMBER",
            description =
                    "takes one of NUMBER permits of the semaphore NAME instead of a lock; all must give the same number")
    private @Nullable Integer permits;

    @Option(
            names = "--min-hold",
            paramLabel = "SECONDS",
            description =
                    "the lock stays held this long after COMMAND has started, even if COMMAND and lockctl end sooner")
    private double minHoldSeconds;

    @Option(
            names = {"-E", "--conflict-exit-code"},
            paramLabel = "STATUS",
            description = "the exit status if somebody else still has the lock when --wait is over; default 1")
    private int conflictStatus = ExitStatus.REFUSED;

    @Option(
            names = "--lost-exit-code",
            paramLabel = "STATUS",
            description =
                    "the exit status if the lock may be lost before COMMAND has ended; default: that of COMMAND, or 1 instead of 0")
    private @Nullable Integer lostStatus;

    public LockCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected boolean waits() {
        return true;
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        named(options.name());
        LockWait.Wanted wanted = wanted();
        long minHoldMs = Durations.ms("--min-hold", minHoldSeconds, 0, LONGEST_HOLD_SECONDS);
        // To wait would run the job on every machine, one after the other.
        Duration waitTime = minHoldMs > 0 ? Duration.ZERO : null;
        if (waitSeconds != null) {
            waitTime = Duration.ofMillis(Durations.ms("--wait", waitSeconds, 0, LONGEST_WAIT_SECONDS));
        }
        ExitStatus.check("--conflict-exit-code", conflictStatus, 0);
        ExitStatus.check("--lost-exit-code", lostStatus, 1);
        try (Hold hold = new Hold(shell(), client, options, minHoldMs)) {
            hold.acquire(wanted, waitTime);
            return runUnder(hold);
        } catch (LockServiceException refusal) {
            if (!WaitResult.isBusy(refusal)) {
                throw refusal;
            }
            shell().failed(refusal);
            return conflictStatus;
        }
    }

    private int runUnder(Hold hold) throws InterruptedException {
        if (!hold.isUsable()) {
            return afterLoss(shell().failed(CommandFailure.refused(
                    "lock-lost", "the lock was lost before the command started; try again")));
        }
        int status = hold.run();
        return hold.wasStopped() ? afterLoss(status) : status;
    }

    private int afterLoss(int status) {
        return Objects.requireNonNullElse(lostStatus, status == 0 ? ExitStatus.REFUSED : status);
    }

    private LockWait.Wanted wanted() {
        LockOptions how = options.lock();
        if (permits == null) {
            return LockWait.Wanted.lock(
                    options.name(), shared ? how.withMode(LockMode.SHARED) : how, options.stopMarginMs());
        } else if (shared) {
            throw CommandFailure.usage("a permit cannot be shared; give --permits or --shared, but not both");
        } else if (permits < 1 || permits > MAX_PERMITS) {
            throw CommandFailure.usage("--permits must be 1 to " + MAX_PERMITS + ", not " + permits);
        }
        return permit(named(options.name()), permits, how);
    }

    private LockWait.Wanted permit(String name, int count, LockOptions how) {
        try {
            return DistributedSemaphore.wanted(name, count, how, options.stopMarginMs());
        } catch (IllegalArgumentException wrong) {
            throw CommandFailure.of(wrong);
        }
    }
}
