package io.lockservice.sim.invariant;

import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.table.Node;
import org.jspecify.annotations.Nullable;

/**
 * The first waiter of a lock gets it soon once the holders allow that. A leader makes a grant that a command has left out in a later
 * chunk. From its first chunk on, such a grant is unfinished work, which {@link WorkFinishes} checks.
 */
public final class WaitersAreServed implements ChosenLog.Reader {
    /** Every client may have a call in the log before the chunk. */
    private static final int MAX_COMMANDS = 50;

    private int commands;

    @Override
    public void applied(Command command, Applied applied, StateMachine state) {
        boolean isOwed = state.pendingWork().changeCount() == 0 && !(command instanceof Command.StartEpoch);
        Node lock = isOwed ? grantable(state) : null;
        commands = lock == null ? 0 : commands + 1;
        Violation.unless(
                commands <= MAX_COMMANDS,
                WaitersAreServed.class,
                "for %d commands the first waiter could have got the lock of %s",
                commands,
                lock);
    }

    private static @Nullable Node grantable(StateMachine state) {
        Node node = state.contendedAfter(null);
        while (node != null && !node.lock().grantsNext()) {
            node = state.contendedAfter(node.name());
        }
        return node;
    }
}
