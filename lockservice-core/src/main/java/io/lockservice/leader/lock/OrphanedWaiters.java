package io.lockservice.leader.lock;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Request;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.read.QueuePlace;
import io.lockservice.check.Check;
import io.lockservice.leader.call.PendingCall;
import io.lockservice.leader.call.PendingCalls;
import io.lockservice.leader.step.Deadlines;
import io.lockservice.leader.step.Duty;
import io.lockservice.leader.step.Proposals;
import io.lockservice.leader.step.StepBudget;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Entries in lock queues for which no call waits here, such as those that a new leader finds. Usually the client's replica sends the call
 * again. If it does not do so in time, the entry is withdrawn, so that the lock is not granted to a client that no longer waits.
 */
public final class OrphanedWaiters implements Duty {
    private static final long RETRY_NANOS = 250_000_000;

    private final StateMachine state;
    private final Proposals proposals;
    private final LockWaits waits;
    private final PendingCalls pending;
    private final StepBudget.Share share;

    /** When the wait of each call ends, or when to check the entry again. */
    private final Deadlines<Command.Withdraw> deadlines = new Deadlines<>();

    /** When each call should have arrived again, on a clock that stops while this leader is stalled. */
    private final Deadlines<Command.Withdraw> expected = new Deadlines<>();

    private long stalledNanos;

    public OrphanedWaiters(
            StateMachine state, Proposals proposals, LockWaits waits, PendingCalls pending, StepBudget budget) {
        this.state = state;
        this.proposals = proposals;
        this.waits = waits;
        this.pending = pending;
        this.share = budget.share(StepBudget.Cost.CALL);
    }

    /** Called when a command has made a queue entry, and this leader has no call for it. */
    public void queued(ClientCall call, long nowNanos) {
        if (!(call.request() instanceof Request.Acquire acquire)) {
            return;
        }
        String session = Check.present(call.session(), "only a session waits");
        QueuePlace place = state.queued(acquire.name(), session);
        if (place != null && !acquire.keepPlace()) {
            add(new Command.Withdraw(acquire.name(), session, place.ticket()), acquire.waitMs(), nowNanos);
        }
    }

    void add(Command.Withdraw entry, long waitMs, long nowNanos) {
        deadlines.put(entry, nowNanos + waitMs * 1_000_000);
        expected.put(entry, nowNanos - stalledNanos + PendingCalls.RESEND_NANOS);
    }

    @Override
    public void stalled(long nanos, long nowNanos) {
        stalledNanos += nanos;
    }

    @Override
    public void tick(long nowNanos) {
        Set<Command.Withdraw> due = new LinkedHashSet<>(deadlines.takeDue(nowNanos, share));
        due.addAll(expected.takeDue(nowNanos - stalledNanos, share));
        due.removeIf(entry -> !isOrphaned(entry));
        if (due.isEmpty()) {
            return;
        }
        Set<PendingCall.@Nullable AskedLock> held = new HashSet<>();
        pending.in(PendingCalls.Phase.HELD).forEach(call -> held.add(call.askedLock()));
        for (Command.Withdraw entry : due) {
            if (!held.contains(new PendingCall.AskedLock(entry.name(), entry.session()))) {
                proposals.propose(entry);
            }
            // Retried until the entry is gone: the proposal is refused if too many commands are waiting.
            deadlines.put(entry, nowNanos + RETRY_NANOS);
        }
    }

    private boolean isOrphaned(Command.Withdraw entry) {
        QueuePlace place = state.queued(entry.name(), entry.session());
        return place != null && place.ticket() == entry.ticket() && !waits.isAwaited(entry.name(), entry.session());
    }

    @Override
    public long nanosUntilDue(long nowNanos) {
        return deadlines.nanosUntilDue(nowNanos);
    }
}
