package io.lockservice.sim.invariant;

import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.state.PendingWork;

/**
 * The end of a large session and a recursive request advance, whatever other clients do. Each has a finite number of chunks, so it is
 * enough to limit what comes between two chunks. A chunk that only delivers events does not count as one of them.
 */
public final class WorkFinishes implements ChosenLog.Reader {
    /** Every client may have a call in the log, and a chunk may wait for the events of all these calls. */
    private static final int MAX_COMMANDS = 1_000;

    /** Writes that add to the undelivered events. Only those that were in the log already may do so. */
    private static final int MAX_WATCHED_WRITES = 25;

    private boolean isWaiting;
    private int commands;
    private int watchedWrites;

    @Override
    public void applying(Command command, StateMachine state) {
        PendingWork work = state.pendingWork();
        boolean advances = command instanceof Command.Client client
                ? work.isContinuedBy(client)
                : command instanceof Command.Continue && !work.isDelivering();
        // A new leader may admit a write of each client before it proposes a chunk.
        isWaiting = work.changeCount() > 0 && !advances && !(command instanceof Command.StartEpoch);
    }

    @Override
    public void applied(Command command, Applied applied, StateMachine state) {
        boolean isWatched =
                command instanceof Command.Client && state.pendingWork().hasLeftEvents(applied);
        commands = isWaiting ? commands + 1 : 0;
        watchedWrites = isWaiting ? watchedWrites + (isWatched ? 1 : 0) : 0;
        Violation.unless(
                commands <= MAX_COMMANDS && watchedWrites <= MAX_WATCHED_WRITES,
                WorkFinishes.class,
                "unfinished work has not advanced for %d commands, of which %d were writes with watchers",
                commands,
                watchedWrites);
    }
}
