package io.lockservice.client.cli.program;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs an action if this process receives a signal to stop, such as Ctrl-C. The JVM exits after the action, even if commands
 * are still running.
 */
public final class StopSignal {
    /** Completes when this process has begun to stop, before any action runs. */
    static final CompletableFuture<Void> RECEIVED = new CompletableFuture<>();

    /** Java keeps USR2 and QUIT for itself. */
    private static final List<String> FATAL = List.of("USR1", "ALRM", "VTALRM", "XCPU");

    private static final long DELAY_MS = 100;

    private final Thread hook;

    /** Starts waiting for a signal. */
    public StopSignal(Runnable action) {
        this.hook = new Thread(
                () -> {
                    RECEIVED.complete(null);
                    action.run();
                },
                "stop");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /**
     * Lets more signals end the process as TERM does. They would end it without its shutdown hooks, and a command would run on without its
     * lock.
     */
    public static void includeFatalSignals() {
        FATAL.forEach(name -> Signals.handle(name, number -> System.exit(Signals.STATUS_BASE + number)));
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
            return Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            return false;
        }
    }
}
