package io.lockservice.leader;

import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Command;
import io.lockservice.leader.step.Duty;
import io.lockservice.leader.step.Proposals;
import java.util.ArrayDeque;

/** Lets the cell forget idempotency keys once they are old enough. The state knows only their revisions, so this notes when each was. */
final class KeyRetirement implements Duty {
    /** One command retires the keys between two marks. */
    private static final long MARK_EVERY_NANOS = 60_000_000_000L;

    private static final long MARK_EVERY_REVISIONS = 10_000;

    /** If the inherited keys span more revisions than this many marks, the marks are farther apart. A restore skips billions. */
    private static final long MAX_INHERITED_MARKS = 1_000;

    private record Mark(long nanos, long revision) {}

    private final Proposals proposals;
    private final StateMachine state;
    private final long keepNanos;
    private final ArrayDeque<Mark> marks = new ArrayDeque<>();

    KeyRetirement(Proposals proposals, StateMachine state, long keepMs) {
        this.proposals = proposals;
        this.state = state;
        this.keepNanos = keepMs * 1_000_000;
    }

    /** All keys of earlier leaders count as new, and so become old together. */
    @Override
    public void start(long nowNanos) {

        long oldest = Math.min(state.oldestKeyRevision(), state.revision());
        long step = Math.max(MARK_EVERY_REVISIONS, (state.revision() - oldest) / MAX_INHERITED_MARKS);
        for (long revision = oldest + step; revision < state.revision(); revision += step) {
            marks.add(new Mark(nowNanos, revision));
        }
        marks.add(new Mark(nowNanos, state.revision()));
    }

    @Override
    public void tick(long nowNanos) {
        Mark last = marks.getLast();
        if (nowNanos - last.nanos() >= MARK_EVERY_NANOS || state.revision() - last.revision() >= MARK_EVERY_REVISIONS) {
            marks.add(new Mark(nowNanos, state.revision()));
        }
        if (marks.size() > 1 && nowNanos - marks.getFirst().nanos() >= keepNanos) {
            proposals.propose(
                    new Command.RetireKeys(state.epoch(), marks.remove().revision()));
        }
    }
}
