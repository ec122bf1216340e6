package io.lockservice.client.cli.lock;

import io.lockservice.client.Backoff;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.Durations;
import io.lockservice.client.cli.shell.Shell;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code lockctl elect}: runs a program whenever this process is the leader, and stops it when the leadership ends. */
@Command(
        name = "elect",
        description = {
            "Takes part in an election until it is stopped. While it leads, it runs COMMAND, and restarts it when it ends.",
            "The leader is the holder of the lock NAME. COMMAND gets the same environment as with `lockctl lock`, and is"
                    + " stopped before another candidate can lead. After that, lockctl is a candidate again. If the cell is"
                    + " unreachable, also at the start, lockctl waits.",
            "If COMMAND keeps ending within 10 s, the pause before a restart"
                    + " grows to half a minute. When the leadership is"
                    + " lost, lockctl also stops what earlier runs have left in the background, and joins the end of"
                    + " the queue."
        })
public final class ElectCommand extends CellCommand {
    private static final long FIRST_PAUSE_MS = 1_000;
    private static final long MAX_PAUSE_MS = 30_000;
    private static final long LONG_RUN_MS = 10_000;

    @Mixin
    private final HoldOptions options = new HoldOptions();

    private final Backoff pauses = new Backoff(FIRST_PAUSE_MS, MAX_PAUSE_MS, new Random());

    public ElectCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected boolean waits() {
        return true;
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        named(options.name());
        Wanted lock = Wanted.lock(options.name(), options.lock());
        try (Hold hold = new Hold(shell(), client, options, 0)) {
            while (true) {
                hold.campaign(lock);
                try {
                    lead(client, hold);
                } finally {
                    hold.giveBack();
                }
            }
        }
    }

    private void lead(LockServiceClient client, Hold hold) throws InterruptedException {
        int shortRuns = 0;
        while (hold.isUsable()) {
            long startNanos = client.loop().nanoTime();
            int status = hold.run();
            if (hold.isUsable()) {
                long ranMs = TimeUnit.NANOSECONDS.toMillis(client.loop().nanoTime() - startNanos);
                shortRuns = ranMs < LONG_RUN_MS ? shortRuns + 1 : 1;
                long pauseMs = pauses.delayMs(shortRuns);
                console()
                        .note("the command ended with status " + status + "; still leading, restarting it in "
                                + Durations.text(pauseMs));
                hold.pause(pauseMs);
            }
        }
    }
}
