package io.lockservice.client.lock;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.LockMode;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.Session;
import io.lockservice.client.SessionExpiredException;
import io.lockservice.client.SessionListener;
import io.lockservice.client.engine.Outcomes;
import io.lockservice.client.transport.Response;
import io.vertx.core.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A lock that was granted. It is not bound to a thread.
 *
 * <p>Send {@link #token()} with every write to what the lock protects, and let that resource refuse tokens smaller than the
 * largest it has seen. {@link #isHeld()} can be true just before the process is paused, and the lock lost after the pause: then
 * only the token protects the resource.
 */
public final class HeldLock implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(HeldLock.class.getName());
    private static final long CHECK_PAUSE_MS = 250;

    private final DistributedLock locks;
    private final Session session;
    private final String name;
    private final LockMode mode;
    private final long token;
    private final String sequencer;
    private final Runnable turn;
    private final SessionListener watcher = new Watcher();
    private final Loss loss;
    private final long sinceNanos;
    private volatile boolean ended;
    private boolean observedEnd;
    private @Nullable Future<Void> release;

    private HeldLock(DistributedLock locks, String name, LockMode mode, JsonNode grant, Runnable turn) {
        this.locks = locks;
        this.session = locks.session();
        this.name = name;
        this.mode = mode;
        this.token = grant.path("token").asLong();
        this.sequencer = grant.path("sequencer").asText();
        this.turn = turn;
        this.loss = new Loss(session.client().loop());
        this.sinceNanos = session.client().loop().nanoTime();
    }

    static HeldLock granted(DistributedLock locks, String name, LockMode mode, JsonNode grant, Runnable turn) {
        return new HeldLock(locks, name, mode, grant, turn);
    }

    /** The name of the node, with the cell's real name. */
    public String name() {
        return name;
    }

    /** The mode in which the lock is held. */
    public LockMode mode() {
        return mode;
    }

    /** The fencing token. It is larger than that of every earlier grant of any lock in the cell. */
    public long token() {
        return token;
    }

    /** An opaque string that proves to the cell and to others that the lock is held. */
    public String sequencer() {
        return sequencer;
    }

    /** The session that holds the lock. */
    public Session session() {
        return session;
    }

    /**
     * Whether the lock is certainly held at this moment, by this process's own clock and without asking the cell. False as soon
     * as the lease runs out here, which is before it ends in the cell; true again if the session turns out to be safe.
     */
    public boolean isHeld() {
        return !ended && session.isSafe();
    }

    /**
     * Whether the lock was released or lost, so that {@link #isHeld()} never becomes true again. A session in jeopardy is not
     * enough.
     */
    public boolean isOver() {
        return ended || session.state() == Session.State.EXPIRED;
    }

    /** How long {@link #isHeld()} stays true without another answer from the cell, in milliseconds; 0 if it is false. */
    public long remainingMs() {
        return ended ? 0 : session.remainingMs();
    }

    /** Asks the cell whether the sequencer is valid, as a resource would do. If it is not, the lock counts as lost. */
    public Future<Boolean> check() {
        return checked(session.client().execute(Operation.checkSequencer(sequencer)));
    }

    /**
     * Whether the lock was kept, as soon as that is known. While the session is in jeopardy, this waits until the cell answers
     * or the session ends.
     *
     * @return false if the lock is lost. Fails with a {@link io.lockservice.client.NoLeaderException} if the cell does not
     *     answer in time: ask again
     */
    public Future<Boolean> settled() {
        return session.client().loop().call(() -> {
            if (ended || session.isSafe()) {
                return Future.succeededFuture(!loss.isSo());
            }
            return checked(session.execute(Operation.checkSequencer(sequencer)))
                    .map(valid -> valid || release != null)
                    .recover(failure -> failure instanceof SessionExpiredException
                            ? Future.succeededFuture(false)
                            : Future.failedFuture(failure));
        });
    }

    private Future<Boolean> checked(Future<Response> answer) {
        return answer.map(response -> response.json().path("valid").asBoolean(false))
                .onSuccess(valid -> {
                    if (!valid) {
                        session.client().loop().execute(this::lose);
                    }
                });
    }

    /**
     * Calls {@code listener} on the client's loop if the lock is lost other than by {@link #release}; at once if it is lost
     * already. The listener must not block.
     */
    public void onLost(Consumer<LockServiceException> listener) {
        loss.tell(listener);
    }

    /**
     * Releases the lock, from any thread. {@link #isHeld()} is false from this call on. Releasing twice is no error.
     *
     * @return completes when the cell has released the lock. Fails if the cell does not answer in time, but the release is then
     *     retried for as long as the session lives
     */
    public Future<Void> release() {
        ended = true;
        return session.client().loop().call(() -> {
            if (release == null) {
                release = started();
            }
            return release;
        });
    }

    /**
     * Releases the lock while it is unknown whether it is still held. The listeners of {@link #onLost} are called, as after a
     * loss. Does nothing if the lock was released or lost before.
     */
    public void giveUp() {
        session.client().loop().execute(() -> {
            if (!isOver()) {
                close();
                loss.happened(new LockServiceException(
                        "lock-lost", name + " was given up while its session was in jeopardy: it may have been lost"));
                loss.tellAll();
            }
        });
    }

    /** Starts {@link #release}, but does not wait for it. */
    @Override
    public void close() {
        release().onFailure(failure -> LOG.log(System.Logger.Level.DEBUG, "still releasing " + name, failure));
    }

    @Override
    public String toString() {
        return name + " (" + mode.label() + ", token " + token + (isHeld() ? ", held)" : ", not held)");
    }

    /** Starts watching for a loss. {@code mayBeLost} is true if an earlier event may have been about this hold. */
    void watch(boolean mayBeLost) {
        session.client().observers().tell(observer -> observer.lockHeld(name));
        session.addListener(watcher);
        if (mayBeLost) {
            checkAtLast();
        }
    }

    /** Whether {@code event} may mean that a hold of {@code name} is lost. Only a check of the sequencer can tell. */
    static boolean mayEnd(SessionListener.Event event, String name) {
        return event.type().equals("events-dropped")
                || (event.type().equals("lock-lost") && event.name().equals(name));
    }

    /** Checks the sequencer until the cell answers, because the event that reported the loss is not sent again. */
    private void checkAtLast() {
        if (ended) {
            return;
        }
        check().onFailure(failure -> {
            LOG.log(System.Logger.Level.DEBUG, "not checked", failure);
            if (!Problems.isDefinite(failure)) {
                session.client().loop().after(CHECK_PAUSE_MS, this::checkAtLast);
            }
        });
    }

    private void observeEnd(boolean isLost) {
        if (!observedEnd) {
            observedEnd = true;
            long heldNanos = session.client().loop().nanoTime() - sinceNanos;
            session.client().observers().tell(observer -> observer.lockEnded(name, heldNanos, isLost));
        }
    }

    private Future<Void> started() {
        if (loss.isSo()) {
            // If the session holds this name again, that hold belongs to another request of this program.
            return Future.succeededFuture();
        }
        session.removeListener(watcher);
        observeEnd(false);
        Operation releasing = locks.releasing(name, sequencer);
        Future<Void> first = locks.giveBack(releasing.firstWithItsKey());
        Outcomes.untilDefinite(first, () -> locks.giveBack(releasing), () -> false)
                .onComplete(ignored -> locks.turns().leave(name, turn));
        return first;
    }

    private void lose() {
        lose(new LockServiceException("lock-lost", name + " was released by an operator, or its node was deleted"));
    }

    private void lose(LockServiceException reason) {
        if (ended) {
            return;
        }
        ended = true;
        loss.happened(reason);
        session.removeListener(watcher);
        observeEnd(true);
        locks.turns().leave(name, turn);
        loss.tellAll();
    }

    private final class Watcher implements SessionListener {
        @Override
        public void expired(Session over, SessionExpiredException reason) {
            lose(reason);
        }

        @Override
        public void event(Session from, Event event) {
            if (mayEnd(event, name)) {
                checkAtLast();
            }
        }
    }
}
