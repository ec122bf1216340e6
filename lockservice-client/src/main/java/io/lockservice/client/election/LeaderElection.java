package io.lockservice.client.election;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.client.Backoff;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Loop;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.Session;
import io.lockservice.client.SessionExpiredException;
import io.lockservice.client.SessionListener;
import io.lockservice.client.engine.Outcomes;
import io.lockservice.client.lock.DistributedLock;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.lock.LockRequest;
import io.lockservice.client.protocol.Checked;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A candidacy that lasts until it is closed. The program that holds the lock of the election's node leads (Burrows, sections
 * 2.1 and 2.4). When a leadership ends, the program becomes a candidate again, with a new session if the old one has expired. A
 * new leadership is always a new {@link Leadership} object.
 *
 * <p>The order is always the same: elected, revoked, lock released, candidate again at the end of the queue. Each leadership
 * has a larger token than the ones before. If the session is not renewed in time, the leadership ends before the lease does, by
 * the stop margin.
 */
public final class LeaderElection implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(LeaderElection.class.getName());
    private static final long FIRST_PAUSE_MS = 500;
    private static final long MAX_PAUSE_MS = 30_000;
    private static final int CHECKS_PER_LEASE = 6;

    private final LockServiceClient client;
    private final Loop loop;
    private final String name;
    private final ElectionOptions options;
    private final Callbacks callbacks;
    private final Backoff pauses = new Backoff(FIRST_PAUSE_MS, MAX_PAUSE_MS, new Random());
    private final SessionListener lease = new LeaseWatch();
    private final Promise<Void> finished = Promise.promise();
    private final Supplier<Future<Void>> closer = this::shutdownWithClient;
    private final List<Promise<Void>> waitingForEnd = new ArrayList<>();

    /**
     * Completes when the candidate has stopped after the last leadership, or its lease has ended. Then another candidate may
     * get the lock.
     */
    private Future<Void> vacant = Future.succeededFuture();

    private @Nullable Session session;
    private boolean sessionIsOwn;
    private @Nullable LockRequest request;
    private volatile @Nullable Leadership leadership;
    private Callbacks.@Nullable Term term;
    private Loop.@Nullable Timer endTimer;
    private boolean awaitingRenewal;
    private boolean stopping;
    private boolean workFailed;
    private boolean closed;
    private int failures;
    private long checkedNanos;

    LeaderElection(
            LockServiceClient client,
            @Nullable Session session,
            String name,
            ElectionOptions options,
            Callbacks callbacks) {
        this.client = client;
        this.loop = client.loop();
        this.session = session;
        this.name = name;
        this.options = options;
        this.callbacks = callbacks;
    }

    /** Makes this program a candidate for the node {@code name}, with the election's own sessions and default options. */
    public static LeaderElection candidate(LockServiceClient client, String name, Candidate candidate) {
        return candidate(client, name, candidate, ElectionOptions.unnamed(name));
    }

    /**
     * Makes this program a candidate, with the election's own sessions.
     *
     * @throws IllegalArgumentException if {@code name} is not a valid name of a node
     * @throws IllegalStateException if {@code client} is closed
     */
    public static LeaderElection candidate(
            LockServiceClient client, String name, Candidate candidate, ElectionOptions options) {
        return started(client, null, name, candidate, options);
    }

    /**
     * Makes this program a candidate with this session. If the session expires, the election opens its own. If the program
     * closes the session, the candidacy ends.
     */
    public static LeaderElection candidate(Session session, String name, Candidate candidate, ElectionOptions options) {
        return started(session.client(), session, name, candidate, options);
    }

    private static LeaderElection started(
            LockServiceClient client,
            @Nullable Session session,
            String name,
            Candidate candidate,
            ElectionOptions options) {
        Checked.nodeName("an election", name);
        client.checkOpen();
        ExecutorService thread = Executors.newSingleThreadExecutor(work -> {
            Thread made = new Thread(work, "election " + name);
            made.setDaemon(true);
            return made;
        });
        LeaderElection election =
                new LeaderElection(client, session, name, options, new Callbacks(candidate, thread, client.loop()));
        election.begin();
        return election;
    }

    /** The current leader of the election of the node {@code name}; empty if there is none. */
    public static Future<Optional<Leader>> currentLeader(LockServiceClient client, String name) {
        return client.execute(Operation.get(DistributedLock.path(name)))
                .map(response -> leaderIn(response.json()))
                .recover(Outcomes.orIf(ProblemCode.NO_SUCH_NODE, Optional.empty()));
    }

    /** The current leader; empty if there is none. */
    public Future<Optional<Leader>> currentLeader() {
        return currentLeader(client, name);
    }

    /** This program's leadership; empty if it does not lead. Thread-safe. */
    public Optional<Leadership> leadership() {
        Leadership now = leadership;
        return now != null && now.isLeader() ? Optional.of(now) : Optional.empty();
    }

    /**
     * Hands over: stops leading, releases the lock, and becomes a candidate again at the end of the queue. Does nothing if this
     * program does not lead.
     *
     * @return completes when the candidate has stopped and the cell has released the lock
     */
    public Future<Void> resign() {
        return loop.call(() -> leadership == null && !stopping ? Future.succeededFuture() : stop());
    }

    /**
     * Ends the candidacy.
     *
     * @return completes when the candidate has stopped, the lock is released and the election's own session is closed
     */
    public Future<Void> shutdown() {
        return loop.call(() -> {
            if (closed) {
                return Future.succeededFuture();
            }
            closed = true;
            if (session != null && sessionIsOwn) {
                session.stopRenewal();
            }
            Future<Void> stopped = leadership != null || stopping ? stop() : Future.succeededFuture();
            Future<Void> left = vacant.transform(ignored -> leave());
            return Future.join(stopped, left).<Void>mapEmpty().onComplete(ignored -> end());
        });
    }

    /** A client that closes must also wait for an election that is already stopping, or it would release the lock too early. */
    private Future<Void> shutdownWithClient() {
        return shutdown().eventually(finished::future);
    }

    private void end() {
        callbacks.shutdown();
        client.removeCloser(closer);
        if (session != null) {
            // The program's own session may outlive many elections.
            session.removeListener(lease);
        }
        finished.complete();
    }

    /** Calls {@link #shutdown} and waits up to 10 s for it. Does not wait on a Vert.x thread or in the candidate's methods. */
    @Override
    public void close() {
        Future<Void> down = shutdown();
        if (!client.awaitClosed(down)) {
            LOG.log(System.Logger.Level.WARNING, "the candidacy for " + name + " ends with its lease", down.cause());
        }
    }

    /** The leader's work has failed, so another candidate should lead. */
    void failed(Leadership begun) {
        loop.execute(() -> {
            workFailed = true;
            endOf(begun);
        });
    }

    void begin() {
        client.addCloser(closer);
        loop.execute(() -> {
            Session given = session;
            if (given == null) {
                campaign();
            } else {
                adopt(given);
            }
        });
    }

    private void campaign() {
        awaitingRenewal = false;
        if (closed) {
            return;
        }
        Session now = session;
        if (now == null || now.state() == Session.State.EXPIRED) {
            openSession();
        } else if (now.remainingMs() <= options.marginMs(now.leaseMs())) {
            // A leader elected now would have to stop at once.
            awaitingRenewal = true;
        } else {
            request(now);
        }
    }

    private void openSession() {
        client.openSession(options.session()).onComplete((opened, failure) -> {
            if (opened != null) {
                sessionIsOwn = true;
                adopt(opened);
            } else if (failure != null) {
                pause("no session for the election of " + name, failure);
            }
        });
    }

    private void adopt(Session adopted) {
        session = adopted;
        failures = 0;
        adopted.addListener(lease);
        if (closed) {
            // The candidacy was closed while the session was being opened.
            closeSession();
        } else {
            campaign();
        }
    }

    private void request(Session with) {
        LockRequest started;
        try {
            started = DistributedLock.of(with)
                    .request(
                            name,
                            LockOptions.exclusive().withNote(options.note()).withOwnActor());
        } catch (LockServiceException e) {
            pause(name + " cannot be an election", e);
            return;
        }
        request = started;
        started.held().onComplete((lock, failure) -> {
            request = null;
            if (lock != null) {
                lead(lock);
            } else if (failure instanceof SessionExpiredException over) {
                again(over);
            } else if (failure != null && !closed) {
                pause("the candidacy for " + name + " was refused", failure);
            }
        });
    }

    /** Continues with a new session if the old one expired. Ends the candidacy if the program closed the session. */
    private void again(SessionExpiredException over) {
        if (over.closedHere()) {
            shutdown().onFailure(failure -> LOG.log(System.Logger.Level.DEBUG, "not closed in order", failure));
        } else {
            campaign();
        }
    }

    private void lead(HeldLock lock) {
        Session holder = lock.session();
        long marginMs = options.marginMs(holder.leaseMs());
        Leadership begun = new Leadership(lock, TimeUnit.MILLISECONDS.toNanos(marginMs));
        if (closed || !begun.isLeader()) {
            lock.release().onComplete(ignored -> campaign());
            return;
        }
        leadership = begun;
        checkedNanos = loop.nanoTime();
        lock.onLost(reason -> endOf(begun));
        armEndTimer(begun);
        Callbacks.Term begins = callbacks.term(begun, () -> failed(begun));
        term = begins;
        begins.begin();
    }

    private void armEndTimer(Leadership of) {
        long leftMs = TimeUnit.NANOSECONDS.toMillis(of.remainingNanos());
        endTimer = loop.after(leftMs, () -> {
            if (of.isLeader()) {
                armEndTimer(of);
            } else {
                endOf(of);
            }
        });
    }

    private void endOf(Leadership which) {
        if (leadership == which) {
            stop();
        }
    }

    /**
     * Ends the leadership. After that, this program is a candidate again, or the election is closed. If called twice, both
     * futures complete when that is done.
     */
    private Future<Void> stop() {
        Promise<Void> done = Promise.promise();
        waitingForEnd.add(done);
        Leadership ended = leadership;
        Callbacks.Term ending = term;
        if (stopping || ended == null || ending == null) {
            return done.future();
        }
        stopping = true;
        leadership = null;
        ended.end();
        if (endTimer != null) {
            endTimer.cancel();
        }
        Future<Void> candidate = ending.end();
        // A candidate that takes longer than the lease to stop, or never stops, does not keep others from leading.
        vacant = loop.within(ended.lock().session().remainingMs(), candidate);
        loop.within(ended.lock().session().leaseMs(), candidate).onSuccess(waited -> {
            if (!candidate.isComplete()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "the work for " + name
                                + " has not stopped within a lease; this program cannot lead again until it has");
            }
        });
        Future<Void> released = vacant.transform(ignored -> ended.lock().release());
        Future.join(candidate, released).onComplete(ignored -> stopped(candidate.succeeded()));
        return done.future();
    }

    /** Called after the candidate has stopped. {@code goesOn} is false if it has called {@link System#exit}. */
    private void stopped(boolean goesOn) {
        stopping = false;
        term = null;
        List<Promise<Void>> told = List.copyOf(waitingForEnd);
        waitingForEnd.clear();
        told.forEach(Promise::complete);
        if (!goesOn) {
            shutdown();
        } else if (workFailed) {
            workFailed = false;
            pause("the leader's work failed", null);
        } else {
            campaign();
        }
    }

    /**
     * An unreachable cell has already cost a whole operation timeout, so a short pause is enough. A refusal comes at once, and
     * needs growing pauses.
     */
    private void pause(String why, @Nullable Throwable failure) {
        if (closed) {
            return;
        }
        failures++;
        boolean unreachable = failure != null && !Problems.isDefinite(failure);
        long pauseMs = pauses.delayMs(unreachable ? 1 : failures);
        String cause = failure == null ? "" : ": " + failure.getMessage();
        LOG.log(Backoff.logLevel(failures), why + cause + "; again in " + pauseMs + " ms");
        LOG.log(System.Logger.Level.DEBUG, why, failure);
        loop.after(pauseMs, this::campaign);
    }

    /**
     * Closing the election's own session removes its queue entry as well. Only with another session is it necessary to wait
     * until the request is cancelled.
     */
    private Future<Void> leave() {
        LockRequest waiting = request;
        Future<Void> withdrawn = waiting == null ? Future.succeededFuture() : waiting.cancel();
        return sessionIsOwn ? closeSession() : withdrawn;
    }

    private Future<Void> closeSession() {
        Session last = session;
        return last != null && sessionIsOwn ? last.close() : Future.succeededFuture();
    }

    private static Optional<Leader> leaderIn(JsonNode lock) {
        List<Reply.Holder> holders = Problems.holders(lock.path("holders"));
        return holders.stream()
                .findFirst()
                .map(holder -> new Leader(holder.client(), holder.note(), holder.token(), holder.heldMs()));
    }

    /**
     * A renewed lease does not show whether an operator has released the lock. If so, this check triggers onLost. Each event of
     * a session renews it, so a session with many elections must not check them all each time.
     */
    private void check(HeldLock lock) {
        long sinceMs = TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - checkedNanos);
        if (sinceMs >= lock.session().leaseMs() / CHECKS_PER_LEASE) {
            checkedNanos = loop.nanoTime();
            lock.check().onFailure(failure -> LOG.log(System.Logger.Level.DEBUG, "unchecked", failure));
        }
    }

    private final class LeaseWatch implements SessionListener {
        @Override
        public void renewed(Session renewed) {
            Leadership now = leadership;
            if (now != null) {
                now.renewed();
                if (now.isLeader()) {
                    failures = 0;
                    check(now.lock());
                } else {
                    endOf(now);
                }
            } else if (awaitingRenewal && renewed == session) {
                campaign();
            }
        }

        @Override
        public void jeopardy(Session doubtful) {
            Leadership now = leadership;
            if (now != null && now.lock().session() == doubtful) {
                endOf(now);
            }
        }

        @Override
        public void expired(Session over, SessionExpiredException reason) {
            jeopardy(over);
            if (over == session && (awaitingRenewal || reason.closedHere())) {
                again(reason);
            }
        }
    }
}
