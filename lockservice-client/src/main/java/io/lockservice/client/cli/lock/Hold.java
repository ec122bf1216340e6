package io.lockservice.client.cli.lock;

import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockHeldException;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Problems;
import io.lockservice.client.Session;
import io.lockservice.client.SessionExpiredException;
import io.lockservice.client.cli.program.GuardedProgram;
import io.lockservice.client.cli.program.Margins;
import io.lockservice.client.cli.program.StopSignal;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.engine.Await;
import io.lockservice.client.internal.Finality;
import io.lockservice.client.internal.session.SessionKeeper;
import io.lockservice.client.lock.HeldLock;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A lock under which a program runs. If this process receives a signal to stop, it first ends the program and then releases the
 * lock.
 */
final class Hold implements AutoCloseable {
    /** The problem code for a lock that was lost before a program started. */
    private static final String LOST = "lock-lost";

    private final Shell shell;
    private final LockServiceClient client;
    private final HoldOptions options;
    private final Margins margins;
    private final long minHoldMs;
    private final SessionKeeper sessions;
    private final StopSignal signal;
    private boolean hasWaited;
    private @Nullable Grant grant;
    private volatile @Nullable GuardedProgram program;

    /** The end of the session that was given back last. Confined to the loop. */
    private Future<Void> givenBack = Future.succeededFuture();

    /** Once the program has started, the lock stays held for {@code minHoldMs}, even if this process ends sooner. */
    Hold(Shell shell, LockServiceClient client, HoldOptions options, long minHoldMs) {
        this.minHoldMs = minHoldMs;
        this.shell = shell;
        this.client = client;
        this.options = options;
        this.margins = options.margins();
        this.sessions = new SessionKeeper(client, options.session());
        this.signal = new StopSignal(this::signalled);
        shell.noteRefusals(client);
    }

    /** Whether {@code failure} says that somebody else has the lock, or had it until a moment ago. */
    static boolean isConflict(Throwable failure) {
        return failure instanceof LockHeldException || Problems.isCode(failure, ProblemCode.LOCK_DELAYED.label());
    }

    /**
     * Acquires the lock. A wait without a limit outlasts its session, once it has begun.
     *
     * @param waitTime the maximum wait; null to wait without a limit
     */
    void acquire(Wanted wanted, @Nullable Duration waitTime) throws InterruptedException {
        acquire(wanted, waitTime, false);
    }

    /** Acquires the lock, however long that takes. Also waits for a cell that was never reached. */
    void campaign(Wanted wanted) throws InterruptedException {
        acquire(wanted, null, true);
    }

    /**
     * Runs the command once.
     *
     * @return the exit status of the command; never 0 if the lock was lost in the meantime
     */
    int run() throws InterruptedException {
        GuardedProgram running = started();
        boolean undisturbed = running.await();
        signal.checkAfter(running.status());
        if (undisturbed) {
            return running.status();
        }
        shell.console()
                .note("the lock " + grant().lock().name()
                        + " may be lost, so the command was stopped; its exit status is " + running.status());
        return running.status() == 0 ? ExitStatus.REFUSED : running.status();
    }

    /** Whether the lock is held and enough of its lease is left to run a program. */
    boolean isUsable() {
        GuardedProgram last = program;
        return grant().remainingMs() > margins.termMs() && (last == null || !last.isStopped());
    }

    /** Waits between two runs, but returns early if the lock may be lost. */
    void pause(long ms) throws InterruptedException {
        Objects.requireNonNull(program, "the command has not run").linger(ms);
    }

    /** Stops what is left of the program, and then releases the lock or leaves its queue. */
    void giveBack() {
        stopProgram();
        program = null;
        Await.quietly("closing the session", client.loop().call(this::drop), shell.goodbyeMs());
    }

    private Future<Void> drop() {
        givenBack = sessions.drop();
        return givenBack;
    }

    /** Closes the session, which releases the lock. */
    @Override
    public void close() {
        if (!signal.ignore()) {
            // The signal's thread may still be stopping processes, and the lock must last until they have ended.
            stopProgram();
        }
        closeSession();
    }

    private void acquire(Wanted wanted, @Nullable Duration waitTime, boolean isCandidate) throws InterruptedException {
        for (int failures = 1; ; failures++) {
            try {
                grant = granted(wanted, waitTime);
                return;
            } catch (RuntimeException failure) {
                signal.check();
                if (!(isCandidate || (hasWaited && waitTime == null)) || !passes(failure)) {
                    throw failure;
                }
                // Print fewer and fewer messages, so that a long outage does not fill the log. The shell reports a 401.
                if (Integer.bitCount(failures) == 1 && Finality.of(failure) != Finality.UNAUTHENTICATED) {
                    shell.console()
                            .note(ExitStatus.message(failure) + "; lockctl is still "
                                    + (isCandidate ? "a candidate" : "waiting"));
                }
                giveBack();
                TimeUnit.MILLISECONDS.sleep(shell.pauseMs(client, failures));
            }
        }
    }

    /** Whether another attempt, with another session, may succeed. */
    private boolean passes(RuntimeException failure) throws InterruptedException {
        return failure instanceof SessionExpiredException
                || ExitStatus.code(failure).equals(LOST)
                || Finality.of(failure) == Finality.POSTPONED
                || shell.goesOn(client, failure);
    }

    private Grant granted(Wanted wanted, @Nullable Duration waitTime) throws InterruptedException {
        Session session = shell.await(client.loop().call(sessions::current));
        HeldLock lock;
        try {
            lock = shell.await(wanted.acquire(session, Duration.ZERO));
        } catch (LockServiceException refusal) {
            if (!isConflict(refusal) || (waitTime != null && waitTime.isZero())) {
                throw refusal;
            }
            hasWaited = true;
            shell.console()
                    .note("waiting for " + options.name() + ", "
                            + (refusal instanceof LockHeldException held
                                            && !held.holders().isEmpty()
                                    ? ExitStatus.holders(held)
                                    : refusal.detail()));
            lock = shell.await(wanted.acquire(session, waitTime));
        }
        Grant made = new Grant(lock, new CompletableFuture<>());
        lock.onLost(reason -> made.lost().complete(null));
        // If the grant took long to arrive, too little of the lease may be left to start the program. Wait for the
        // next keep-alive.
        while (made.remainingMs() <= margins.termMs()) {
            if (Await.isDone(made.lost(), margins.killMs()) || lock.isOver()) {
                throw CommandFailure.refused(LOST, "the lock was lost before the command started; try again");
            }
        }
        return made;
    }

    private synchronized GuardedProgram started() throws InterruptedException {
        signal.check();
        GuardedProgram running = program;
        if (running == null) {
            running = GuardedProgram.start(
                    options.command(), environment(), grant(), client.loop(), margins, grant().lost());
            running.reportTo(shell.console());
            program = running;
            grant().lock()
                    .session()
                    .lingerUntil(client.loop().elapsedNanos() + TimeUnit.MILLISECONDS.toNanos(minHoldMs));
        } else {
            running.restart(environment());
        }
        return running;
    }

    private Map<String, String> environment() {
        HeldLock lock = grant().lock();
        Map<String, String> variables = shell.environment(client);
        variables.put("LOCKSERVICE_LOCK", lock.name());
        variables.put("LOCKSERVICE_TOKEN", Long.toString(lock.token()));
        variables.put("LOCKSERVICE_SEQUENCER", lock.sequencer());
        return variables;
    }

    private Grant grant() {
        return Objects.requireNonNull(grant, "the lock was never acquired");
    }

    private void signalled() {
        stopProgram();
        closeSession();
    }

    private synchronized void stopProgram() {
        GuardedProgram running = program;
        if (running != null) {
            running.stopInOrder();
        }
    }

    private void closeSession() {
        // A signal ends the process when this returns, also if the main thread is still giving the lock back.
        Future<?> both = client.loop().call(() -> Future.join(givenBack, sessions.close()));
        // If this fails, the cell releases the lock when the lease ends.
        Await.quietly("closing the session", both, shell.goodbyeMs());
    }

    /** Lets a program run while the lock is held. Nobody else can get the lock before the session's lease ends. */
    private record Grant(HeldLock lock, CompletableFuture<Void> lost) implements GuardedProgram.Guard {
        @Override
        public long remainingMs() {
            return lock.remainingMs();
        }

        @Override
        public long exclusiveMs() {
            return lock.session().remainingMs();
        }

        @Override
        public boolean isHeld() {
            return lock.isHeld();
        }
    }
}
