package io.lockservice.client.cli.cell;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.calls.CellApi;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.ReasonOption;
import io.lockservice.client.cli.shell.Shell;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code lockctl transfer}: transfers the leadership to another replica. */
@Command(
        name = "transfer",
        description = {"Transfers leadership to another replica. No session or lock is lost.", "  lockctl transfer 2"})
public final class TransferCommand extends CellCommand {
    private static final long POLL_INTERVAL_MS = 50;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "ID",
            description = "the new leader; default: the follower with the most recent state")
    private @Nullable Integer replica;

    @Mixin
    private final ReasonOption reason = new ReasonOption();

    public TransferCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        int before = Objects.requireNonNullElse(
                shell().call(client, reason.on(CellApi.moveLeader(replica))).leader(), 0);
        long deadlineNanos = client.loop().nanoTime()
                + TimeUnit.MILLISECONDS.toNanos(shell().options().timeoutMs());
        int now = leader(client);
        // For a moment, the old leader may still respond.
        while (!isDone(before, now)) {
            if (client.loop().nanoTime() - deadlineNanos > 0) {
                throw CommandFailure.refused("not-moved", whyNotMoved(before, now));
            }
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
            now = leader(client);
        }
        int leader = now;
        shell().print(
                        JsonNodeFactory.instance.objectNode().put("leader", leader),
                        () -> console().line("replica " + leader + " is the leader"));
        return ExitStatus.DONE;
    }

    private String whyNotMoved(int before, int now) {
        String advice = "; `lockctl status` shows which replicas are up to date";
        if (now == 0) {
            return "there is no leader yet" + advice;
        }
        return now == before
                ? "replica " + before + " is still the leader" + advice
                : "replica " + now + " has taken over instead of replica " + replica + "; run the command again";
    }

    /** 0 if there is none. */
    private int leader(LockServiceClient client) throws InterruptedException {
        return Objects.requireNonNullElse(
                shell().call(client, CellApi.getCell()).leader(), 0);
    }

    private boolean isDone(int before, int now) {
        return replica == null ? now > 0 && now != before : now == replica;
    }
}
