package io.lockservice.client.cli.history;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.calls.HistoryApi;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.cli.tree.TreeCalls;

/** A command that needs a cell with a history, and says so to a cell of an earlier release. */
abstract class PastCommand extends CellCommand {
    PastCommand(Shell shell) {
        super(shell);
    }

    /** Does the work, or throws. */
    abstract void work(TreeCalls cell) throws InterruptedException;

    @Override
    protected final int run(LockServiceClient client) throws InterruptedException {
        try {
            work(new TreeCalls(shell(), client));
            return ExitStatus.DONE;
        } catch (LockServiceException refusal) {
            throw HistoryApi.explained(refusal);
        }
    }
}
