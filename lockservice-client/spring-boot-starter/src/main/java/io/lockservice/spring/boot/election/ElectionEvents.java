package io.lockservice.spring.boot.election;

import io.lockservice.client.election.Candidate;
import io.lockservice.client.election.LeaderElection;
import io.lockservice.client.election.Leadership;
import io.lockservice.client.observe.UserCode;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tells the application's listeners about one {@link LeaderElection}, one event at a time. The election gives a leader only the
 * rest of its lease to stop. So a leader that leaves of its own accord tells the listeners first, while the lease is renewed.
 * Thread-safe.
 */
final class ElectionEvents implements Candidate {
    private static final long EXIT_CHECK_MS = 50;

    /** What the application hears. */
    interface Listeners {
        void granted();

        void revoked();

        /** Called with each heartbeat while this instance does not lead. */
        void following();
    }

    private enum Event {
        NONE,
        GRANTED,
        REVOKED
    }

    private final Listeners listeners;
    private final Duration patience;
    private final Object oneEvent = new Object();
    private final ScheduledExecutorService thread;
    private @Nullable LeaderElection election;

    /** From before {@link Listeners#granted} to before {@link Listeners#revoked}. */
    private volatile @Nullable Leadership announced;

    /** The thread that is in a listener. */
    private volatile @Nullable Thread caller;

    private Event telling = Event.NONE;
    private boolean isRetiring;

    /** The listeners have {@code patience} to stop the work of a leader that leaves of its own accord. */
    ElectionEvents(Listeners listeners, Duration patience) {
        this.listeners = listeners;
        this.patience = patience;
        this.thread = Executors.newSingleThreadScheduledExecutor(work -> {
            Thread made = new Thread(work, "lockservice-leadership");
            // It may be all that keeps an application without a web server running.
            made.setDaemon(false);
            return made;
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    synchronized void begin(Function<Candidate, LeaderElection> enter, long heartBeatMs) {
        election = enter.apply(this);
        thread.scheduleWithFixedDelay(this::beat, heartBeatMs, heartBeatMs, TimeUnit.MILLISECONDS);
    }

    boolean isLeader() {
        Leadership now = announced;
        return now != null && now.isLeader();
    }

    /** Hands over, and queues again. Returns at once. */
    synchronized void resign() {
        Leadership ending = announced;
        LeaderElection entered = election;
        if (ending != null && entered != null && !thread.isShutdown()) {
            interruptGranting();
            thread.execute(() -> {
                if (revoke(ending) && ending.isLeader()) {
                    entered.resign();
                }
            });
        }
    }

    /** No new leadership begins. A follower leaves the queue now, so that an instance that can work gets the next turn. */
    synchronized void retire() {
        isRetiring = true;
        if (announced == null && telling != Event.REVOKED && election != null) {
            election.shutdown();
        }
    }

    /**
     * Retires, and waits until the listeners have stopped the leader's work. The lock stays held.
     *
     * @param isClosing whether the context closes. If a listener does that, the others cannot be told after it has returned
     */
    void stepDown(boolean isClosing) {
        if (isClosing && isListener()) {
            revoke(announced);
            // This thread is still in the listener that closes.
            caller = Thread.currentThread();
        }
        CountDownLatch returned = new CountDownLatch(1);
        synchronized (this) {
            isRetiring = true;
            if (thread.isShutdown() || isListener()) {
                return;
            }
            interruptGranting();
            Leadership ending = announced;
            thread.execute(() -> {
                revoke(ending);
                returned.countDown();
            });
        }
        try {
            for (long waitedMs = 0; waitedMs < patience.toMillis(); waitedMs += EXIT_CHECK_MS) {
                if (returned.await(EXIT_CHECK_MS, TimeUnit.MILLISECONDS) || isExiting()) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Releases the lock after the listeners have returned, and waits as {@link LeaderElection#close} does. */
    void close() {
        LeaderElection entered;
        synchronized (this) {
            thread.shutdown();
            entered = election;
        }
        if (entered == null) {
            return;
        }
        if (isListener() || isExiting()) {
            entered.shutdown();
        } else {
            entered.close();
        }
    }

    @Override
    public void elected(Leadership leadership) {
        synchronized (oneEvent) {
            synchronized (this) {
                if (isRetiring) {
                    retire();
                    return;
                }
                announced = leadership;
                caller = Thread.currentThread();
                telling = Event.GRANTED;
            }
            try {
                listeners.granted();
            } finally {
                told();
            }
        }
    }

    @Override
    public void revoked() {
        revoke(announced);
    }

    /** Returns when no listener runs. False if they were told before. */
    private boolean revoke(@Nullable Leadership ending) {
        synchronized (oneEvent) {
            if (ending == null || !ending.equals(announced)) {
                return false;
            }
            synchronized (this) {
                announced = null;
                telling = Event.REVOKED;
            }
            tell(listeners::revoked);
            return true;
        }
    }

    private void beat() {
        if (announced != null) {
            return;
        }
        synchronized (oneEvent) {
            if (announced == null) {
                tell(listeners::following);
            }
        }
    }

    private void tell(UserCode.Code event) {
        caller = Thread.currentThread();
        UserCode.run("a listener of the leader election", event);
        told();
    }

    private synchronized void told() {
        telling = Event.NONE;
        caller = null;
    }

    /** A listener may do the leader's work itself. */
    private void interruptGranting() {
        Thread granting = caller;
        if (telling == Event.GRANTED && granting != null && !isListener()) {
            granting.interrupt();
        }
    }

    private boolean isListener() {
        return Thread.currentThread().equals(caller);
    }

    private boolean isExiting() {
        Thread now = caller;
        return now != null && UserCode.isExiting(now);
    }
}
