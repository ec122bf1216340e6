package io.lockservice.client.sim;

import io.lockservice.client.virtual.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.jspecify.annotations.Nullable;

/** What happened in a run, and the first thing that went wrong. It takes in the log of the client, too. */
final class Trace extends Handler {
    private static final int MAX_LINES = 50_000;

    private final VirtualTime time;
    private final List<String> lines = new ArrayList<>();
    private final Set<String> marks = new TreeSet<>();
    private final Set<String> allowedErrors = new TreeSet<>();
    private final long threadId = Thread.currentThread().threadId();
    private @Nullable AssertionError violation;
    private boolean isTrial;
    private boolean isMet;

    Trace(VirtualTime time) {
        this.time = time;
    }

    void tell(String who, String what) {
        lines.add(time.elapsedMs() + " " + who + " " + what);
        if (lines.size() == MAX_LINES) {
            violation("something repeats itself without a pause", null);
        }
    }

    /** Notes that the run has reached something, so that a test can see what its seeds have covered. */
    void mark(String reached) {
        marks.add(reached);
    }

    /** The client may log errors that contain this text. */
    void allowError(String part) {
        allowedErrors.add(part);
    }

    /** Does not throw, because the client catches what a listener throws. */
    void violation(String what, @Nullable Throwable cause) {
        if (violation == null) {
            tell("FAULT", what);
            violation = new AssertionError("after " + time.elapsedMs() + " ms " + what, cause);
        }
    }

    void expect(boolean isRight, Supplier<String> otherwise) {
        isMet &= isRight;
        if (!isRight && !isTrial) {
            violation(otherwise.get(), null);
        }
    }

    /** Whether {@code expectations} are met. If they are not, that is no violation yet. */
    boolean meets(Runnable expectations) {
        isTrial = true;
        isMet = true;
        expectations.run();
        isTrial = false;
        return isMet;
    }

    @Nullable
    AssertionError firstViolation() {
        return violation;
    }

    List<String> lines() {
        return lines;
    }

    Set<String> marks() {
        return marks;
    }

    /** Threads that earlier tests have left behind may log as well. */
    @Override
    public void publish(LogRecord entry) {
        if (entry.getLongThreadID() != threadId && !ProgramThread.isCaller()) {
            return;
        }
        ProgramThread.awaitTurn();
        tell("log", entry.getMessage());
        if (entry.getLevel().equals(Level.SEVERE) && allowedErrors.stream().noneMatch(entry.getMessage()::contains)) {
            violation("an error was logged: " + entry.getMessage(), entry.getThrown());
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
