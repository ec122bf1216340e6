package io.lockservice.client.cli.history;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.cli.tree.TreeCalls;

/** A command that works with the history of files. */
abstract class PastCommand extends CellCommand {
    PastCommand(Shell shell) {
        super(shell);
    }

    /** Does the work, or throws. */
    abstract void work(TreeCalls cell) throws InterruptedException;

    @Override
    protected final int run(LockServiceClient client) throws InterruptedException {
        work(new TreeCalls(shell(), client));
        return ExitStatus.DONE;
    }
}
