package io.lockservice.leader.lock;

import io.lockservice.api.Name;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.table.Lock;
import io.lockservice.cell.table.Node;
import io.lockservice.leader.step.Duty;
import io.lockservice.leader.step.StepBudget;
import java.util.Collections;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Starts the timers of the queue entries and lock-delays that a new leader finds, some in each step, while it serves already. A late timer
 * only makes a wait or a delay longer, and a timer of something that has ended meanwhile does nothing.
 */
public final class InheritedLocks implements Duty {
    private final StateMachine state;
    private final OrphanedWaiters orphans;
    private final LockDelays lockDelays;
    private final StepBudget.Share share;
    private Iterator<Lock.Waiting> places = Collections.emptyIterator();
    private Iterator<Lock.Delay> delays = Collections.emptyIterator();

    /** The lock that the iterators belong to. Null once all are done. */
    private @Nullable Name name;

    /** The tickets after this one are this leader's own. */
    private long lastTicket;

    public InheritedLocks(StateMachine state, OrphanedWaiters orphans, LockDelays lockDelays, StepBudget budget) {
        this.state = state;
        this.orphans = orphans;
        this.lockDelays = lockDelays;
        this.share = budget.share(StepBudget.Cost.CALL);
    }

    @Override
    public void start(long nowNanos) {
        lastTicket = state.lastTicket();
        turnTo(state.contendedAfter(null));
        continueWork(nowNanos);
    }

    @Override
    public void continueWork(long nowNanos) {
        while (name != null && share.take()) {
            if (places.hasNext()) {
                Lock.Waiting place = places.next();
                if (!place.isKept() && place.ticket() <= lastTicket) {
                    orphans.add(new Command.Withdraw(name, place.session(), place.ticket()), place.waitMs(), nowNanos);
                }
            } else if (delays.hasNext()) {
                Lock.Delay delay = delays.next();
                lockDelays.begin(new Applied.Delay(name, delay.token(), delay.delayMs()), nowNanos);
            } else {
                turnTo(state.contendedAfter(name));
            }
        }
    }

    private void turnTo(@Nullable Node node) {
        Lock lock = node == null ? Lock.NEW : node.lock();
        name = node == null ? null : node.name();
        places = lock.queue().iterator();
        delays = lock.delays().iterator();
    }

    @Override
    public boolean hasLeftWork() {
        return name != null;
    }
}
