package io.lockservice.leader;

import io.lockservice.api.Name;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Command;
import io.lockservice.leader.step.Duty;
import io.lockservice.leader.step.Proposals;
import io.lockservice.leader.step.StepBudget;
import org.jspecify.annotations.Nullable;

/**
 * Removes the nodes that were to stay until they are empty, like ZooKeeper's containers. Each round takes those that have been empty since the round before. To remove them
 * at once would make a program create the parent of its lock again for each use, and lose races for it.
 */
final class ContainerReaper implements Duty {

    private final Proposals proposals;
    private final StateMachine state;
    private final long keepNanos;
    private final StepBudget.Share share;
    private long roundNanos;
    private long roundRevision;
    private long dueRevision;
    private boolean isInRound;
    private @Nullable Name reached;

    ContainerReaper(Proposals proposals, StateMachine state, long keepMs, StepBudget budget) {
        this.share = budget.share(StepBudget.Cost.COMMAND);
        this.proposals = proposals;
        this.state = state;
        this.keepNanos = keepMs * 1_000_000;
    }

    @Override
    public void start(long nowNanos) {
        roundNanos = nowNanos;
        roundRevision = state.revision();
        isInRound = false;
    }

    @Override
    public void tick(long nowNanos) {
        if (!isInRound && nowNanos - roundNanos >= keepNanos) {
            dueRevision = roundRevision;
            start(nowNanos);
            reached = null;
            isInRound = true;
        }
        while (isInRound && share.take()) {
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
