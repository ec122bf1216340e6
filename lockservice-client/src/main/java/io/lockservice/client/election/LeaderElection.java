package io.lockservice.client.election;

import io.lockservice.api.ProblemCode;
import io.lockservice.client.Backoff;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Loop;
import io.lockservice.client.Session;
import io.lockservice.client.SessionExpiredException;
import io.lockservice.client.SessionListener;
import io.lockservice.client.calls.LockApi;
import io.lockservice.client.engine.Outcomes;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.internal.session.SessionKeeper;
import io.lockservice.client.lock.DistributedLock;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.lock.LockRequest;
import io.lockservice.client.observe.UserCode;
import io.lockservice.client.protocol.Checked;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this program a candidate in an election until {@link #close()} is called. The leader is the program that holds the lock on the
 * election's node (Burrows, sections 2.1 and 2.4).
 *
 * <p>The program always goes through this cycle:
 *
 * <ol>
 *   <li>It is elected, and gets a new {@link Leadership} with a larger token than all earlier ones.
 *   <li>The leadership ends, and {@link Candidate#revoked} is called.
 *   <li>The lock is released. With {@code resign()} or {@code close()}, this takes one write and causes no lock-delay.
 *   <li>The program rejoins the queue at the back, with a new session if the old one has expired.
 * </ol>
 *
 * <p>If the session is not renewed in time, the leadership ends shortly before the lease does, so that the leader has time to stop. This
 * interval is the {@linkplain ElectionOptions#stopMarginMs stop margin}.
 *
 * <table>
 * <caption>States of a candidacy</caption>
 * <tr><th>from</th><th>event</th><th>to</th></tr>
 * <tr><td>OPENING_SESSION</td><td>there is a session, with more than the stop margin left</td><td>QUEUED</td></tr>
 * <tr><td>OPENING_SESSION</td><td>there is a session, with at most the stop margin left</td><td>AWAITING_RENEWAL</td></tr>
 * <tr><td>OPENING_SESSION, QUEUED</td><td>a call fails</td><td>BACKING_OFF</td></tr>
 * <tr><td>AWAITING_RENEWAL</td><td>the session is renewed, or expires</td><td>OPENING_SESSION</td></tr>
 * <tr><td>QUEUED</td><td>the lock is granted</td><td>LEADING</td></tr>
 * <tr><td>QUEUED</td><td>the session expires; or the lock comes too late, and is released</td><td>OPENING_SESSION</td></tr>
 * <tr><td>LEADING</td><td>resigned, lock lost, or the stop margin is reached</td><td>STOPPING</td></tr>
 * <tr><td>LEADING, STOPPING</td><td>the leader's work throws</td><td>STOPPING_AFTER_FAILURE</td></tr>
 * <tr><td>STOPPING</td><td>the candidate has stopped, and the release attempt has finished</td><td>OPENING_SESSION</td></tr>
 * <tr><td>STOPPING_AFTER_FAILURE</td><td>the candidate has stopped, and the release attempt has finished</td><td>BACKING_OFF</td></tr>
 * <tr><td>BACKING_OFF</td><td>the pause is over</td><td>OPENING_SESSION</td></tr>
 * <tr><td>any</td><td>the election, its client or a supplied session is closed; the candidate exits the JVM</td><td>CLOSED</td></tr>
 * </table>
 */
public final class LeaderElection implements AutoCloseable {
    private static final System.Logger LOG = PlainLog.of(LeaderElection.class);
    private static final long FIRST_PAUSE_MS = 500;
    private static final long MAX_PAUSE_MS = 30_000;

    private enum State {
        OPENING_SESSION,
        AWAITING_RENEWAL,
        QUEUED,
        LEADING,
        STOPPING,
        STOPPING_AFTER_FAILURE,
        BACKING_OFF,
        CLOSED
    }

    private final LockServiceClient client;
    private final Loop loop;
    private final String name;
    private final ElectionOptions options;
    private final Callbacks callbacks;
    private final SessionKeeper sessions;
    private final @Nullable Session borrowedSession;
    private final Backoff backoff;
    private final Promise<Void> closeResult = Promise.promise();
    private final Supplier<Future<Void>> clientCloseHook = this::closeOnLoop;

    private State state = State.OPENING_SESSION;
    private @Nullable LockRequest request;

    /** Runs the current leadership. It becomes null once the candidate has stopped and the attempt to release the lock has ended. */
    private volatile @Nullable LeadershipRunner runner;

    private int failures;

    LeaderElection(
            LockServiceClient client,
            @Nullable Session session,
            String name,
            ElectionOptions options,
            Callbacks callbacks) {
        this.client = client;
        this.backoff = client.retries().backoff(FIRST_PAUSE_MS, MAX_PAUSE_MS);
        this.loop = client.loop();
        this.borrowedSession = session;
        this.name = name;
        this.options = options;
        this.callbacks = callbacks;
        this.sessions = new SessionKeeper(client, options.session(), new SessionWatcher());
    }

    /** Makes this program a candidate for the node {@code name}, with default options. The election opens sessions as needed. */
    public static LeaderElection candidate(LockServiceClient client, String name, Candidate candidate) {
        return candidate(client, name, candidate, ElectionOptions.unnamed(name));
    }

    /**
     * Makes this program a candidate for the node {@code name}. The election opens sessions as needed.
     *
     * @throws IllegalArgumentException if {@code name} is not a valid name of a node
     * @throws IllegalStateException if {@code client} is closed
     */
    public static LeaderElection candidate(
            LockServiceClient client, String name, Candidate candidate, ElectionOptions options) {
        return createAndStart(client, null, name, candidate, leadership -> false, options);
    }

    /**
     * Makes this program a candidate with this session. If the session expires, the election opens its own. If the program
     * closes the session, the candidacy ends.
     */
    public static LeaderElection candidate(Session session, String name, Candidate candidate, ElectionOptions options) {
        return createAndStart(session.client(), session, name, candidate, leadership -> false, options);
    }

    /**
     * Creates an election and starts its candidacy.
     *
     * @param handleOnLoop is offered each new leadership first, on the event loop. It returns true if it has handled the leadership, in
     *     which case {@code candidate} is not called and no callback thread is needed
     */
    static LeaderElection createAndStart(
            LockServiceClient client,
            @Nullable Session session,
            String name,
            Candidate candidate,
            Predicate<Leadership> handleOnLoop,
            ElectionOptions options) {
        Checked.nodeName("an election", name);
        client.checkOpen();
        ExecutorService thread = client.loop().newThread("election " + name);
        LeaderElection election = new LeaderElection(
                client, session, name, options, new Callbacks(candidate, handleOnLoop, thread, client.loop()));
        election.begin();
        return election;
    }

    /** The current leader of the election of the node {@code name}; empty if there is none. */
    public static Future<Optional<Leader>> currentLeader(LockServiceClient client, String name) {
        return client.call(LockApi.getLock(name))
                .future()
                .map(LeaderElection::leaderIn)
                .recover(Outcomes.orIf(ProblemCode.NO_SUCH_NODE, Optional.empty()));
    }

    /** The current leader; empty if there is none. */
    public Future<Optional<Leader>> currentLeader() {
        return currentLeader(client, name);
    }

    /** This program's leadership; empty if it does not lead. Thread-safe. */
    public Optional<Leadership> leadership() {
        return Optional.ofNullable(runner).map(LeadershipRunner::leadership).filter(Leadership::isLeader);
    }

    /**
     * Hands over: stops leading, releases the lock, and becomes a candidate again at the end of the queue. Does nothing if this
     * program does not lead.
     *
     * @return completes when the candidate has stopped and the cell has released the lock. Fails like {@link
     *     HeldLock#release}
     */
    public Future<Void> resign() {
        return loop.call(this::stopLeading);
    }

    /**
     * Ends the candidacy.
     *
     * @return completes when the candidate has stopped, the lock is released and the election's own session is closed
     */
    public Future<Void> shutdown() {
        boolean isCallback = UserCode.isCaller();
        // Succeed at once if the caller is a callback and the election is already closing. Otherwise the callback and
        // the shutdown could deadlock, each waiting for the other to finish.
        return loop.call(() -> state == State.CLOSED && isCallback ? Future.succeededFuture() : closeOnLoop());
    }

    /**
     * Starts {@link #shutdown}, and waits up to 10 s for it to complete. If called on an event loop or in the candidate's methods, it
     * starts the shutdown and returns at once.
     */
    @Override
    public void close() {
        client.closing().closeWithCallbacks("the candidacy for " + name, this::closeOnLoop);
    }

    private Future<Void> closeOnLoop() {
        if (state == State.CLOSED) {
            return closeResult.future();
        }
        state = State.CLOSED;
        LeadershipRunner last = runner;
        Future<Void> stopped = stopLeading();
        // Cancel the lock request only if the caller supplied the session. A session that the election opened is about
        // to be closed, which removes the request from the queue anyway.
        Future<Void> leftQueue =
                request == null || sessions.ownsSession() ? Future.succeededFuture() : request.cancel();
        Future<Void> sessionClosed = sessions.closeAfter(last == null ? Future.succeededFuture() : last.vacant());
        Future.join(stopped, leftQueue, sessionClosed).<Void>mapEmpty().onComplete(result -> {
            callbacks.shutdown();
            // Remove the close hook last. If the client is closed during this shutdown, the hook makes the client wait,
            // so that the lock is not released before the leader has stopped.
            client.removeCloser(clientCloseHook);
            closeResult.handle(result);
        });
        return closeResult.future();
    }

    /** Ends a leadership whose work has failed, so that another candidate can lead. */
    void onLeaderWorkFailed(Leadership begun) {
        loop.execute(() -> {
            LeadershipRunner currentRunner = runner;
            if (currentRunner != null && currentRunner.leadership().equals(begun) && state != State.CLOSED) {
                state = State.STOPPING_AFTER_FAILURE;
                currentRunner.end();
            }
        });
    }

    void begin() {
        client.addCloser(clientCloseHook);
        loop.execute(() -> {
            if (borrowedSession != null) {
                sessions.borrow(borrowedSession);
            }
            campaign();
        });
    }

    private void campaign() {
        if (state == State.CLOSED) {
            return;
        }
        state = State.OPENING_SESSION;
        sessions.current().onComplete((session, failure) -> {
            if (state == State.CLOSED) {
                return;
            }
            if (failure != null) {
                campaignAfterPause("no session for the election of " + name, failure);
            } else if (session.remainingMs() <= options.effectiveStopMarginMs(session.leaseMs())) {
                // The lease is within the stop margin of its end, so a leader elected now would have to stop at once.
                state = State.AWAITING_RENEWAL;
            } else {
                requestLock(session);
            }
        });
    }

    private void requestLock(Session campaignSession) {
        LockRequest started;
        try {
            started = DistributedLock.of(campaignSession)
                    .request(
                            name,
                            LockOptions.exclusive().withNote(options.note()).withOwnActor());
        } catch (LockServiceException e) {
            campaignAfterPause(name + " cannot be an election", e);
            return;
        }
        state = State.QUEUED;
        request = started;
        started.held().onComplete((lock, failure) -> {
            request = null;
            if (lock != null) {
                startLeading(lock);
            } else if (failure instanceof SessionExpiredException over) {
                onSessionEnded(over);
            } else if (failure != null) {
                campaignAfterPause("the candidacy for " + name + " was refused", failure);
            }
        });
    }

    /** Continues with a new session if the old one expired. Ends the candidacy if the program closed the session. */
    private void onSessionEnded(SessionExpiredException over) {
        if (over.closedHere()) {
            closeOnLoop();
        } else {
            campaign();
        }
    }

    private void startLeading(HeldLock lock) {
        long marginMs = options.effectiveStopMarginMs(lock.session().leaseMs());
        Leadership leadership = new Leadership(lock, TimeUnit.MILLISECONDS.toNanos(marginMs));
        if (state == State.CLOSED || !leadership.isLeader()) {
            lock.release().onComplete(ignored -> campaign());
            return;
        }
        state = State.LEADING;
        LeadershipRunner begun = new LeadershipRunner(
                leadership,
                callbacks.term(leadership, () -> onLeaderWorkFailed(leadership)),
                this::onStopping,
                () -> releaseLock(lock));
        runner = begun;
        begun.over().onComplete(ignored -> onStopped(begun));
        begun.begin();
    }

    /**
     * Releases the leader's lock. If the election is closing and owns the session, closes the session instead: that frees the lock too, and
     * saves one write in the cell.
     */
    private Future<Void> releaseLock(HeldLock lock) {
        if (state != State.CLOSED || lock.session().equals(borrowedSession)) {
            return lock.release();
        }
        Future<Void> sessionClosed = lock.session().shutdown();
        // Mark the lock as released, or the client's observers would count it as lost. This sends no request, because
        // the session is already closed.
        lock.release();
        return sessionClosed;
    }

    /** Ends the leadership, if there is one. */
    private Future<Void> stopLeading() {
        LeadershipRunner currentRunner = runner;
        if (currentRunner == null) {
            return Future.succeededFuture();
        }
        currentRunner.end();
        return currentRunner.over();
    }

    private void onStopping() {
        if (state == State.LEADING) {
            state = State.STOPPING;
        }
    }

    private void onStopped(LeadershipRunner ended) {
        runner = null;
        if (ended.hasExited()) {
            closeOnLoop();
        } else if (state == State.STOPPING_AFTER_FAILURE) {
            campaignAfterPause("the leader's work failed", null);
        } else {
            campaign();
        }
    }

    /**
     * Logs a failure and campaigns again after a pause. The pause grows with each failure, but stays short in two cases:
     *
     * <ul>
     *   <li>The cell did not answer. The failed attempt has already taken a whole operation timeout.
     *   <li>The cell accepted this client earlier, but now refuses its credentials. They may be renewed at any moment.
     * </ul>
     */
    private void campaignAfterPause(String why, @Nullable Throwable failure) {
        if (state == State.CLOSED) {
            return;
        }
        state = State.BACKING_OFF;
        failures++;
        long pauseMs = backoff.delayMs(failure != null && client.retries().goesOn(failure) ? 1 : failures);
        String message = why + "; again in " + pauseMs + " ms";
        if (failure == null) {
            LOG.log(Backoff.logLevel(failures), message);
        } else {
            client.retries().report(LOG, message, failure, failures);
        }
        loop.after(pauseMs, this::campaign);
    }

    private static Optional<Leader> leaderIn(LockApi.Lock lock) {
        return LockApi.offered(lock.holders()).stream()
                .findFirst()
                .map(holder -> new Leader(holder.client(), holder.note(), holder.token(), holder.heldMs()));
    }

    private final class SessionWatcher implements SessionListener {
        @Override
        public void renewed(Session renewed) {
            LeadershipRunner currentRunner = runner;
            if (state == State.LEADING && currentRunner != null) {
                failures = 0;
                currentRunner.renewed();
            } else if (state == State.AWAITING_RENEWAL) {
                campaign();
            }
        }

        @Override
        public void jeopardy(Session doubtful) {
            LeadershipRunner currentRunner = runner;
            if (currentRunner != null
                    && currentRunner.leadership().lock().session().equals(doubtful)) {
                currentRunner.end();
            }
        }

        @Override
        public void expired(Session over, SessionExpiredException reason) {
            jeopardy(over);
            if (state == State.AWAITING_RENEWAL || reason.closedHere()) {
                onSessionEnded(reason);
            }
        }
    }
}
