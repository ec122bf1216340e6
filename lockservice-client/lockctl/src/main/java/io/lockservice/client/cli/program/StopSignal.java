package io.lockservice.client.cli.program;

import io.lockservice.signal.SignalHandlers;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Runs an action if this process receives a signal to stop, such as Ctrl-C. The JVM exits after the action, even if commands
 * are still running.
 */
public final class StopSignal {
    /** Completes when this process has begun to stop, before any action runs. */
    static final CompletableFuture<Void> RECEIVED = new CompletableFuture<>();

    /** Java ignores PIPE and XFSZ, and keeps QUIT. Profilers need PROF. The {@link Watchdog} makes up for all that are left. */
    private static final List<String> FATAL =
            List.of("USR1", "ALRM", "VTALRM", "XCPU", "ABRT", "TRAP", "SYS", "POLL", "PWR", "STKFLT");

    private static final long DELAY_MS = 100;

    private static final Set<StopSignal> UNFINISHED = ConcurrentHashMap.newKeySet();

    private static volatile boolean wasInterrupted;

    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private final Thread hook;

    /** Starts waiting for a signal. */
    public StopSignal(Runnable action) {
        this.hook = new Thread(
                () -> {
                    RECEIVED.complete(null);
                    try {
                        action.run();
                    } finally {
                        finished.complete(null);
                    }
                },
                "stop");
        Runtime.getRuntime().addShutdownHook(hook);
        UNFINISHED.add(this);
    }

    /**
     * Lets more signals end the process as TERM does. They would end it without its shutdown hooks, so a command would get little time
     * to stop, and its lock would stay until the lease ends.
     */
    public static void includeFatalSignals() {
        FATAL.forEach(name -> SignalHandlers.handle(name, number -> System.exit(Signals.STATUS_BASE + number)));
        // USR2 must not stop this process, because Flight Recorder sends it all the time.
        SignalHandlers.handle("USR2", _ -> {});
    }

    /** Lets Ctrl-C kill the process after all actions. If it exited with a status, bash would go on with its script or loop. */
    public static void passOnInterrupt() {
        Runnable die = () -> {
            if (wasInterrupted) {
                UNFINISHED.forEach(each -> each.finished.join());
                Signals.dieOfInterrupt();
            }
        };
        Runtime.getRuntime().addShutdownHook(new Thread(die, "interrupt"));
        SignalHandlers.handle("INT", number -> {
            wasInterrupted = true;
            System.exit(Signals.STATUS_BASE + number);
        });
    }

    /** Throws if the signal was received. The action cleans up then. */
    public void check() throws InterruptedException {
        if (RECEIVED.isDone()) {
            throw new InterruptedException("stopped by a signal");
        }
    }

    /**
     * Same as {@link #check}, after a program ended with {@code status}. Ctrl-C sends the signal to the program and to this
     * process, so this process may receive it a little later.
     */
    public void checkAfter(int status) throws InterruptedException {
        if (status > Signals.STATUS_BASE) {
            TimeUnit.MILLISECONDS.sleep(DELAY_MS);
        }
        check();
    }

    /** Stops waiting for the signal. Returns false if it was received already: the action is running and cleans up. */
    public boolean ignore() {
        try {
            boolean wasWaiting = Runtime.getRuntime().removeShutdownHook(hook);
            finished.complete(null);
            UNFINISHED.remove(this);
            return wasWaiting;
        } catch (IllegalStateException exiting) {
            return false;
        }
    }
}
