package io.lockservice.client.cli.lock;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.cli.program.GuardedProgram;
import io.lockservice.client.cli.program.Margins;
import io.lockservice.client.cli.program.StopSignal;
import io.lockservice.client.cli.shell.Durations;
import io.lockservice.client.cli.shell.InheritedFence;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.engine.Await;
import io.lockservice.client.internal.lock.LockTarget;
import io.lockservice.client.internal.lock.LockWait;
import io.lockservice.client.internal.session.SessionKeeper;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.WaitResult;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A lock under which a program runs. If this process receives a signal to stop, it first ends the program and then releases the
 * lock.
 */
final class Hold implements AutoCloseable {
    private static final long CHECK_MS = 2_000;

    private final Shell shell;
    private final LockServiceClient client;
    private final HoldOptions options;
    private final Margins margins;
    private final long minHoldMs;
    private final HoldLimit limit;
    private final SessionKeeper sessions;
    private final StopSignal signal;
    private final Notes notes;
    private @Nullable Grant grant;
    private Map<String, String> moreVariables = Map.of();
    private volatile @Nullable GuardedProgram program;

    /** Confined to the loop. */
    private Runnable beforeRelease = () -> {};

    /** Once the program has started, the lock stays held for {@code minHoldMs}, even if this process ends sooner. */
    Hold(Shell shell, LockServiceClient client, HoldOptions options, long minHoldMs) {
        this.minHoldMs = minHoldMs;
        this.shell = shell;
        this.client = client;
        this.options = options;
        this.margins = options.margins();
        this.limit = options.limit();
        options.forward().begin(this::current, shell.console());
        this.sessions = new SessionKeeper(client, options.session());
        this.notes = new Notes(shell.console());
        this.signal = new StopSignal(this::signalled);
        shell.noteRefusals(client);
    }

    SessionKeeper sessions() {
        return sessions;
    }

    Notes notes() {
        return notes;
    }

    /** Sets what ends the wait or the candidacy before the session is closed. Call it on the loop, where the action runs too. */
    void beforeRelease(Runnable action) {
        beforeRelease = action;
    }

    /** Waits for the lock. A {@code waitTime} of null is none. */
    void acquire(LockTarget wanted, @Nullable Duration waitTime) throws InterruptedException {
        LockTarget noted = Duration.ZERO.equals(waitTime)
                ? wanted
                : NotedRequests.of(wanted, notes, "waiting", waitTime == null ? NotedRequests.UNLIMITED : "");
        try {
            use(shell.await(client.loop().call(() -> {
                LockWait wait = new LockWait(sessions, noted, waitTime, notes);
                beforeRelease(() -> wait.cancel(new CancellationException()));
                return wait.begin().compose(WaitResult::toLock);
            })));
        } catch (RuntimeException failure) {
            signal.check();
            throw failure;
        }
    }

    /** Lets the next runs use {@code lock}. The processes of earlier runs must have ended. */
    void use(HeldLock lock) {
        use(lock, Map.of());
    }

    /** Same as {@link #use(HeldLock)}, with more environment variables for those runs. */
    void use(HeldLock lock, Map<String, String> variables) {
        moreVariables = variables;
        CompletableFuture<String> lost = new CompletableFuture<>();
        lock.onLost(reason -> lost.complete(reason.detail()));
        grant = new Grant(lock, lost);
        program = null;
        notes.flush();
    }

    /** Runs the command once, and returns its exit status. With {@code awaitsBackground}, it returns only when all processes have ended. */
    int run(boolean awaitsBackground) throws InterruptedException {
        GuardedProgram running = started();
        boolean undisturbed = running.await();
        signal.checkAfter(running.status());
        if (undisturbed && awaitsBackground) {
            undisturbed = running.awaitBackground(processes -> notes.add(
                    "the command has exited, and the lock stays held until its" + " remaining processes exit: "
                            + processes + "; to leave a daemon running, use `lockctl lock --leave-running`"));
            signal.check();
        }
        if (!undisturbed) {
            notes.add("the lock " + grant().lock().name()
                    + (grant().holdLeftMs() > 0 ? " may be lost" : " has reached " + limitText())
                    + ", so the command was stopped; its exit status is " + running.status());
        }
        return running.status();
    }

    /** Throws if this process has received a signal to stop. */
    void checkSignal() throws InterruptedException {
        signal.check();
    }

    /** Whether the command was stopped. After {@link #run} has returned, that means that the lock may be lost. */
    boolean wasStopped() {
        GuardedProgram last = program;
        return last != null && last.isStopped();
    }

    /** Asks the cell, because the command can end before the news of a loss arrives. Without a response, the lease decides. */
    boolean isRevoked() {
        Future<Boolean> isValid = grant().lock().check();
        Await.quietly("checking the lock", isValid, CHECK_MS);
        return Boolean.FALSE.equals(isValid.result());
    }

    /** Says why the lock is no longer usable. */
    String whyLost() {
        return grant().lost()
                .getNow(
                        grant().holdLeftMs() > 0
                                ? "the client could not renew its lease in time"
                                : "the lock has reached " + limitText());
    }

    private String limitText() {
        return "its maximum hold time of " + Durations.text(limit.maxHoldMs());
    }

    /** Whether the lock is held and enough of its lease is left to run a program. */
    boolean isUsable() {
        return grant().remainingMs() > margins.termMs() && !wasStopped();
    }

    /** Waits between two runs, but returns early if the lock may be lost. */
    void pause(long ms) throws InterruptedException {
        Objects.requireNonNull(program, "the command has not run").linger(ms);
        signal.check();
    }

    /** Closes the session, which releases the lock. */
    @Override
    public void close() {
        if (!signal.ignore()) {
            // The signal's thread may still be stopping processes, and the lock must last until they have ended.
            stopProgram();
        }
        GuardedProgram last = program;
        if (last != null) {
            last.leave();
        }
        closeSession();
    }

    private synchronized GuardedProgram started() throws InterruptedException {
        signal.check();
        GuardedProgram running = program;
        if (running == null) {
            running = GuardedProgram.start(
                    options.command(),
                    environment(),
                    grant(),
                    client.loop(),
                    margins,
                    grant().lost().thenRun(() -> {}));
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

    /** Waits for a start that has begun, so that the program misses no signal. Does not wait for a stop. */
    private @Nullable GuardedProgram current() {
        GuardedProgram running = program;
        if (running != null) {
            return running;
        }
        synchronized (this) {
            return program;
        }
    }

    private Map<String, String> environment() {
        HeldLock lock = grant().lock();
        Map<String, String> variables = shell.environment(client);
        variables.putAll(moreVariables);
        variables.put("LOCKSERVICE_LOCK", lock.name());
        variables.put("LOCKSERVICE_TOKEN", Long.toString(lock.token()));
        variables.putAll(InheritedFence.variables(shell, client, lock.sequencer()));
        return variables;
    }

    private Grant grant() {
        return Objects.requireNonNull(grant, "the lock was never acquired");
    }

    private void signalled() {
        stopProgram();
        closeSession();
    }

    /** Stops what is left of the program, and returns when its last process has ended. */
    synchronized void stopProgram() {
        GuardedProgram running = program;
        if (running != null) {
            running.stopInOrder();
        }
    }

    private void closeSession() {
        Future<Void> closed = client.loop().call(() -> {
            beforeRelease.run();
            return sessions.close();
        });
        // If this fails, the cell releases the lock when the lease ends.
        Await.quietly("closing the session", closed, shell.goodbyeMs());
        notes.flush();
    }

    /**
     * Lets a program run while the lock is held. Nobody else can get the lock before the session's lease ends. The margins are added to the
     * maximum hold time, so that the stop begins at that time instead of ending then.
     */
    private final class Grant implements GuardedProgram.Guard {
        private final HeldLock lock;
        private final CompletableFuture<String> lost;
        private final long grantedNanos = client.loop().elapsedNanos();

        Grant(HeldLock lock, CompletableFuture<String> lost) {
            this.lock = lock;
            this.lost = lost;
        }

        HeldLock lock() {
            return lock;
        }

        CompletableFuture<String> lost() {
            return lost;
        }

        long holdLeftMs() {
            return limit.maxHoldMs()
                    - TimeUnit.NANOSECONDS.toMillis(client.loop().elapsedNanos() - grantedNanos);
        }

        @Override
        public long remainingMs() {
            return Math.min(Math.max(0, holdLeftMs() + margins.termMs()), lock.remainingMs());
        }

        @Override
        public long exclusiveMs() {
            return Math.min(
                    holdLeftMs() + limit.graceMs() + margins.killMs(),
                    lock.session().remainingMs());
        }

        @Override
        public boolean isHeld() {
            return lock.isHeld() && holdLeftMs() > 0;
        }
    }
}
