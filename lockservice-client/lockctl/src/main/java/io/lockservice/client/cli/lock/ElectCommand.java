package io.lockservice.client.cli.lock;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.cli.program.Subreaper;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.internal.election.Advertisement;
import io.lockservice.client.internal.lock.LockTarget;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code lockctl elect}: runs a program whenever this process is the leader, and stops it when the leadership ends. */
@Command(
        name = "elect",
        description = {
            "Campaigns in a leader election until it is stopped, and runs COMMAND while it is the leader.",
            "  lockctl elect /ls/local/app/primary -- ./scheduler",
            "The leader is the holder of the lock NAME. COMMAND gets the same environment as with `lockctl lock`,"
                    + " and is stopped before another candidate can become the leader. lockctl then campaigns again. If the"
                    + " cell is unreachable, even at startup, lockctl waits.",
            "If COMMAND exits with status 0, lockctl remains the leader and restarts COMMAND. If COMMAND fails or"
                    + " cannot be started, lockctl resigns, pauses, and joins the end of the queue. The pauses before a"
                    + " restart and before rejoining grow to"
                    + " half a minute if COMMAND keeps exiting within 10 s. Whenever the leadership ends, lockctl first"
                    + " stops the background processes that COMMAND has left.",
            "With --advertise, DNS and lookups find the leader by its tag. See docs/using/discovery.md.",
            "For signals, see docs/reference/lockctl.md."
        })
public final class ElectCommand extends CellCommand {
    @Mixin
    private final HoldOptions options = new HoldOptions();

    @Mixin
    private final AdvertiseOptions advertise = new AdvertiseOptions();

    @Option(
            names = "--restart-in-place",
            description =
                    "remains the leader if COMMAND fails, and restarts COMMAND; lockctl exits if COMMAND cannot be"
                            + " started")
    private boolean restartsInPlace;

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
        LockTarget lock = LockTarget.lock(options.name(), options.lock(), options.stopMarginMs());
        Advertisement advertisement = advertise.advertisement(console());
        Subreaper.prepare();
        try (Hold hold = new Hold(shell(), client, options, 0)) {
            new Leader(shell(), client.loop(), hold, restartsInPlace).serve(lock, advertisement);
        }
        return ExitStatus.DONE;
    }
}
