package io.lockservice.client.cli.lock;

import io.lockservice.api.LockMode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Durations;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.lock.LockOptions;
import java.time.Duration;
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
                    + " started are stopped (TERM, then KILL) before anyone else can get the lock, and the exit status is not 0."
        })
public final class LockCommand extends CellCommand {
    private static final double LONGEST_WAIT_SECONDS = 1e9;
    private static final int HIGHEST_STATUS = 255;

    @Mixin
    private final HoldOptions options = new HoldOptions();

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "how long to wait for the lock; 0 does not wait; default: no limit")
    private @Nullable Double waitSeconds;

    @Option(names = "--shared", description = "shares the lock with others that also use --shared")
    private boolean shared;

    @Option(
            names = {"-E", "--conflict-exit-code"},
            paramLabel = "STATUS",
            description = "the exit status if somebody else still has the lock when --wait is over; default 1")
    private int conflictStatus = ExitStatus.REFUSED;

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
        LockOptions how = shared ? options.lock().withMode(LockMode.SHARED) : options.lock();
        Duration waitTime = waitSeconds == null
                ? null
                : Duration.ofMillis(Durations.ms("--wait", waitSeconds, 0, LONGEST_WAIT_SECONDS));
        if (conflictStatus < 0 || conflictStatus > HIGHEST_STATUS) {
            throw CommandFailure.usage("--conflict-exit-code must be 0 to 255, not " + conflictStatus);
        }
        try (Hold hold = new Hold(shell(), client, options)) {
            hold.acquire(how, waitTime);
            return hold.run();
        } catch (LockServiceException refusal) {
            if (!Hold.isConflict(refusal)) {
                throw refusal;
            }
            shell().failed(refusal);
            return conflictStatus;
        }
    }
}
