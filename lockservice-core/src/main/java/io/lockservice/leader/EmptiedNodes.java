package io.lockservice.leader;

import io.lockservice.api.Name;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Command;
import org.jspecify.annotations.Nullable;

/**
 * Removes the nodes that were to stay until they are empty. Each round takes those that have been empty since the round before. To remove them
 * at once would make a program create the parent of its lock again for each use, and lose races for it.
 */
final class EmptiedNodes {
    private static final int AT_ONCE = 500;

    private final Proposals proposals;
    private final StateMachine state;
    private final long keepNanos;
    private long roundNanos;
    private long roundRevision;
    private long dueRevision;
    private boolean isInRound;
    private @Nullable Name reached;

    EmptiedNodes(Proposals proposals, StateMachine state, long keepMs) {
        this.proposals = proposals;
        this.state = state;
        this.keepNanos = keepMs * 1_000_000;
    }

    /** Called when this replica starts to serve as leader. */
    void start(long nowNanos) {
        roundNanos = nowNanos;
        roundRevision = state.revision();
        isInRound = false;
    }

    void tick(long nowNanos) {
        if (!isInRound && nowNanos - roundNanos >= keepNanos) {
            dueRevision = roundRevision;
            start(nowNanos);
            reached = null;
            isInRound = true;
        }
        for (int left = AT_ONCE; isInRound && left > 0; left--) {
            StateMachine.Emptied next = state.emptiedAfter(reached);
            if (next == null) {
                isInRound = false;
            } else if (next.isUnused()
                    && next.childRevision() <= dueRevision
                    && !proposals.propose(new Command.RemoveEmptied(next.name(), next.childRevision()))) {
                return;
            } else {
                reached = next.name();
            }
        }
    }
}
