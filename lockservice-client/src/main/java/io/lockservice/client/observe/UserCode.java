package io.lockservice.client.observe;

import io.lockservice.client.internal.log.JvmExit;
import io.lockservice.client.internal.log.PlainLog;
import io.vertx.core.Future;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Calls code that users of the client wrote: listeners, candidates, hooks. All of it is called through this class. Whatever it
 * throws is caught, even an {@link Error} such as a missing class, so that the client's own work continues.
 *
 * @hidden
 */
public final class UserCode {
    private static final System.Logger LOG = PlainLog.of(UserCode.class);

    /** Bound while the thread runs users' code. */
    private static final ScopedValue<Code> RUNNING = ScopedValue.newInstance();

    private UserCode() {}

    /**
     * Code that may throw anything.
     *
     * @hidden
     */
    @FunctionalInterface
    public interface Code {
        void run() throws Throwable;
    }

    /**
     * Runs {@code code} on this thread, and logs whatever it throws.
     *
     * @param what describes the code in the log, such as "a listener of the session"
     * @return whether the code returned without throwing
     */
    public static boolean run(String what, Code code) {
        try {
            called(code);
            return true;
        } catch (Throwable failure) {
            log(what, failure);
            return false;
        }
    }

    /**
     * The future that {@code code} returns. Fails if the code throws or returns null. This is not logged, so the caller has to
     * report it.
     */
    public static <T> Future<T> future(Callable<? extends @Nullable Future<T>> code) {
        AtomicReference<@Nullable Future<T>> returned = new AtomicReference<>();
        try {
            called(() -> returned.set(code.call()));
        } catch (Throwable failure) {
            return Future.failedFuture(failure);
        }
        Future<T> future = returned.get();
        return future == null ? Future.failedFuture("the code returned null instead of a future") : future;
    }

    private static void called(Code code) throws Throwable {
        ScopedValue.where(RUNNING, code).call(() -> {
            code.run();
            return true;
        });
    }

    /** Whether this thread is running users' code. Then it must not wait for anything that waits until that code returns. */
    public static boolean isCaller() {
        return RUNNING.isBound();
    }

    /**
     * Whether {@code thread} has called {@link System#exit}. That call never returns: it waits for the shutdown hooks, which
     * therefore must not wait for the thread.
     */
    public static boolean isExiting(Thread thread) {
        // Taking a stack trace pauses the thread, which may be a leader that is handing over.
        if (!JvmExit.hasBegun()) {
            return false;
        }
        for (StackTraceElement frame : thread.getStackTrace()) {
            if (frame.getClassName().equals("java.lang.Runtime")
                    && frame.getMethodName().equals("exit")) {
                return true;
            }
        }
        return false;
    }

    /** Logs that the code which {@code what} describes has thrown {@code failure}. */
    public static void log(String what, Throwable failure) {
        try {
            LOG.log(System.Logger.Level.ERROR, what + " failed", failure);
        } catch (RuntimeException | Error unprintable) {
            // The failure's message or the program's logging may fail as well.
            LOG.log(
                    System.Logger.Level.ERROR,
                    what + " failed: " + failure.getClass().getName());
        }
    }
}
