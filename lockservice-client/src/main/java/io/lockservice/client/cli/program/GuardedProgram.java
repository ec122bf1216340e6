package io.lockservice.client.cli.program;

import io.lockservice.client.Loop;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.engine.Await;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A program that may run only while a lock is held, together with all processes it starts. Before the lease can end, it
 * receives TERM. If it does not end, it is killed (KILL) early enough to be gone before the cell can grant the lock to
 * somebody else.
 */
public final class GuardedProgram {
    /** Timers do not count the time in which the machine was suspended, but the lease does. */
    private static final long LONGEST_LOOK_MS = 250;

    private static final long STOP_LOOK_MS = 20;

    /** How long a process may take to end after KILL before the user is told. */
    private static final long KILL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final List<String> command;
    private final Map<String, String> environment;
    private final Guard guard;
    private final Loop loop;
    private final Margins margins;
    private final CompletableFuture<Void> lost;
    private final Processes processes = new Processes();
    private volatile Process process;
    private volatile boolean stopped;
    private @Nullable Console console;

    private GuardedProgram(
            List<String> command,
            Map<String, String> environment,
            Guard guard,
            Loop loop,
            Margins margins,
            CompletableFuture<Void> lost) {
        this.command = command;
        this.environment = new HashMap<>(environment);
        this.environment.put(Processes.VARIABLE, processes.marks());
        this.guard = guard;
        this.loop = loop;
        this.margins = margins;
        this.lost = lost;
        this.process = Launch.start(command, this.environment);
        processes.add(process.toHandle());
    }

    /** Decides how long the program may run. Called on the threads that wait for the program or stop it. */
    public interface Guard {
        /** Returns how long the program may certainly continue, in milliseconds; 0 if it may not run. */
        long remainingMs();

        /** Returns how long nobody else can run in its place, in milliseconds. The program must have ended by then. */
        long exclusiveMs();

        /** Whether the program may run now. */
        boolean isHeld();
    }

    /**
     * Starts {@code command} with the standard streams of this process. Complete {@code lost} to make {@link #await} check the
     * guard at once.
     */
    public static GuardedProgram start(
            List<String> command,
            Map<String, String> environment,
            Guard guard,
            Loop loop,
            Margins margins,
            CompletableFuture<Void> lost) {
        return new GuardedProgram(command, environment, guard, loop, margins, lost);
    }

    /** Sets where to report processes that cannot be stopped. */
    public synchronized void reportTo(Console target) {
        console = target;
    }

    /** Starts the program again after it has ended, unless it was stopped. What earlier runs have left behind still belongs to it. */
    public synchronized void restart() {
        if (!stopped) {
            process = Launch.start(command, environment);
            processes.add(process.toHandle());
        }
    }

    /** The same, with new values for these variables. */
    public synchronized void restart(Map<String, String> variables) {
        environment.putAll(variables);
        restart();
    }

    /**
     * Waits until the program has ended by itself, or stops it because it may no longer run or this thread is interrupted.
     *
     * @return true if the program was allowed to run until its end
     */
    public boolean await() throws InterruptedException {
        return guardUntil(process.onExit());
    }

    /** Waits after the program has ended. If it may no longer run, stops what it has left behind, and returns early. */
    public void linger(long ms) throws InterruptedException {
        guardUntil(new CompletableFuture<Boolean>().completeOnTimeout(true, ms, TimeUnit.MILLISECONDS));
    }

    /** Whether {@link #stop} was called. */
    public boolean isStopped() {
        return stopped;
    }

    /** Returns the exit status; if a signal ended the program, 128 plus the signal's number. */
    public int status() {
        // The end of the process may be visible a moment before its exit status.
        return process.onExit().join().exitValue();
    }

    /**
     * Stops the program: sends TERM, and then KILL when the grace period is over or the lease is about to end. Returns when all
     * its processes have ended. Thread-safe; further calls have no effect.
     */
    public synchronized void stop() {
        if (stopped) {
            return;
        }
        stopped = true;
        long graceEndNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(margins.graceMs());
        // Search first: some processes can be found only while their parent lives. Processes that start later get no
        // TERM, because they may be how the program cleans up.
        processes.search().forEach(ProcessHandle::destroy);
        boolean interrupted = false;
        while (graceLeftMs(graceEndNanos) > 0 && !hasEnded()) {
            interrupted |= !slept(Math.min(STOP_LOOK_MS, graceLeftMs(graceEndNanos)));
        }
        long killedNanos = loop.nanoTime();
        boolean isReported = false;
        do {
            // The search takes a while on a large machine, and the lease is about to end.
            processes.running().forEach(ProcessHandle::destroyForcibly);
            List<ProcessHandle> left = processes.search();
            left.forEach(ProcessHandle::destroyForcibly);
            if (!left.isEmpty()) {
                if (!isReported && loop.nanoTime() - killedNanos > KILL_NANOS) {
                    isReported = true;
                    report(left);
                }
                interrupted |= !slept(isReported ? LONGEST_LOOK_MS : STOP_LOOK_MS);
            }
        } while (!hasEnded());
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean guardUntil(CompletableFuture<?> end) throws InterruptedException {
        CompletableFuture<?> change = CompletableFuture.anyOf(end, lost);
        boolean isAllowed = false;
        try {
            while (!end.isDone()) {
                long leftMs = guard.remainingMs() - margins.termMs();
                if (leftMs <= 0) {
                    return false;
                }
                Await.isDone(change, Math.min(leftMs, LONGEST_LOOK_MS));
            }
            isAllowed = guard.isHeld();
            return isAllowed;
        } finally {
            if (!isAllowed) {
                stop();
            }
        }
    }

    private long graceLeftMs(long endNanos) {
        return Math.min(
                TimeUnit.NANOSECONDS.toMillis(endNanos - loop.nanoTime()), guard.exclusiveMs() - margins.killMs());
    }

    /** The last processes that were known may have started others. */
    private boolean hasEnded() {
        return processes.running().isEmpty() && processes.search().isEmpty();
    }

    private void report(List<ProcessHandle> left) {
        if (console != null) {
            console.note(
                    "waiting for the processes "
                            + left.stream().map(ProcessHandle::pid).toList()
                            + " of the command, which KILL does not end; if they belong to another user, end them as that user");
        }
    }

    private static boolean slept(long ms) {
        try {
            TimeUnit.MILLISECONDS.sleep(ms);
            return true;
        } catch (InterruptedException e) {
            // The program is already being stopped, and that must be completed.
            return false;
        }
    }
}
