package io.lockservice.client.cli.lock;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.calls.Raw;
import io.lockservice.client.calls.SessionApi;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.Shell;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code lockctl renew}: keeps a lock of {@code lockctl acquire}. */
@Command(
        name = "renew",
        description = {
            "Renews the lease of a lock that `lockctl acquire` has acquired. Continue your work only if the exit"
                    + " status is 0.",
            "  lockctl renew \"$hold\""
        })
public final class RenewCommand extends CellCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "HOLD",
            description = "what `lockctl acquire` has printed; default: the variable LOCKSERVICE_HOLD")
    private @Nullable String given;

    @Mixin
    private final AcquiredHold hold = new AcquiredHold();

    public RenewCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        return hold.send(
                shell(),
                client,
                given,
                session -> SessionApi.keepAlive(session).raw().map(Raw::json));
    }
}
