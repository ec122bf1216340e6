package io.lockservice.server.registry;

import io.lockservice.api.Name;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes one line for each change of an instance. A session can take thousands of instances with it, so the lines are written off the event
 * loop. Threading: {@link #changed} on the replica's event loop.
 */
public final class StatusLog implements ServiceView.Listener {
    /** Limits the memory for lines if nobody reads the log. */
    static final int MAX_WAITING = 10_000;

    private static final System.Logger LOG = System.getLogger(StatusLog.class.getName());

    private final Executor writer;
    private final Consumer<String> out;
    private final long startMs;
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicInteger leftOut = new AtomicInteger();

    /** {@code writer} runs its tasks in order, and may block. */
    public StatusLog(Executor writer) {
        this(writer, line -> LOG.log(Level.INFO, "{0}", line), System.currentTimeMillis());
    }

    /** Leaves out the changes before {@code startMs}: a replica applies the end of its log again when it starts. */
    StatusLog(Executor writer, Consumer<String> out, long startMs) {
        this.writer = writer;
        this.out = out;
        this.startMs = startMs;
    }

    @Override
    public void changed(Name instance, StatusChange change, @Nullable Status now) {
        if (change.timeMs() < startMs) {
            return;
        } else if (waiting.get() >= MAX_WAITING) {
            leftOut.incrementAndGet();
            return;
        }
        waiting.incrementAndGet();
        writer.execute(() -> {
            out.accept(line(instance, change, now));
            int missed = waiting.decrementAndGet() == 0 ? leftOut.getAndSet(0) : 0;
            if (missed > 0) {
                out.accept(missed + " more changes of instances came too fast for the log");
            }
        });
    }

    private static String line(Name instance, StatusChange change, @Nullable Status now) {
        Status status = change.status();
        String verdict = status == null
                ? change.reason()
                : status.label() + (change.reason().isEmpty() ? "" : " (" + change.reason() + ")");
        return "instance " + Registrations.service(instance).leaf() + "/" + instance.leaf() + " is "
                + (now == null ? "absent" : now.label()) + "; "
                + change.source().label() + " at " + Instant.ofEpochMilli(change.timeMs()) + ": " + verdict;
    }
}
