package io.lockservice.leader;

import io.lockservice.api.Name;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.StateMachine.TimedPlace;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.table.Lock;
import io.lockservice.cell.table.Node;
import java.util.Collections;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Starts the timers of the queue entries and lock-delays that a new leader finds, a piece in each step, while it serves already. A late timer
 * only makes a wait or a delay longer, and a timer of something that has ended meanwhile does nothing.
 */
final class InheritedLocks {
    private final StateMachine state;
    private final AbandonedPlaces abandonedPlaces;
    private final LockDelays lockDelays;
    private final long againNanos;
    private Iterator<Lock.Waiting> places = Collections.emptyIterator();
    private Iterator<Lock.Delay> delays = Collections.emptyIterator();

    /** The lock that the iterators belong to. Null once all are done. */
    private @Nullable Name name;

    /** The tickets after this one are this leader's own. */
    private long lastTicket;

    /** {@code againNanos}: see {@link AbandonedPlaces#add}. */
    InheritedLocks(StateMachine state, AbandonedPlaces abandonedPlaces, LockDelays lockDelays, long againNanos) {
        this.state = state;
        this.abandonedPlaces = abandonedPlaces;
        this.lockDelays = lockDelays;
        this.againNanos = againNanos;
    }

    /** Called when this replica starts to serve as leader. */
    void start(long nowNanos) {
        lastTicket = state.lastTicket();
        turnTo(state.contendedAfter(null));
        goOn(nowNanos);
    }

    void goOn(long nowNanos) {
        for (int left = Backlog.AT_ONCE; left > 0 && name != null; left--) {
            if (places.hasNext()) {
                Lock.Waiting place = places.next();
                if (!place.isKept() && place.ticket() <= lastTicket) {
                    TimedPlace timed = new TimedPlace(name, place.session(), place.ticket(), place.waitMs());
                    abandonedPlaces.add(timed, againNanos, nowNanos);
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

    boolean isDone() {
        return name == null;
    }

    void clear() {
        turnTo(null);
    }
}
