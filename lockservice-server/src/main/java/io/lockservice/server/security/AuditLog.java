package io.lockservice.server.security;

import io.lockservice.api.TraceId;
import io.lockservice.server.storage.files.PrivateFiles;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.logging.FileHandler;
import java.util.logging.Formatter;
import java.util.logging.LogRecord;
import org.jspecify.annotations.Nullable;

/**
 * Writes one line of JSON for each action to a file, and starts a new file when it is full. A separate thread writes, so that a
 * slow disk does not delay any request.
 */
public final class AuditLog implements Audit, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(AuditLog.class.getName());
    private static final String NEWEST = "audit.0.log";
    private static final int MOST_WAITING = 10_000;
    private static final long CLOSE_SECONDS = 2;

    /** Maximum number of refusals written per second. Further ones are only counted. */
    private static final int REFUSALS_A_SECOND = 10;

    private static final long MS_PER_SECOND = 1_000;

    private final int replica;
    private final FileHandler file;
    private final InstantSource clock;
    private final ExecutorService writer =
            new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MOST_WAITING), AuditLog::thread);
    private long second;
    private int refusals;
    private int leftOut;

    private AuditLog(int replica, FileHandler file, InstantSource clock) {
        this.replica = replica;
        this.file = file;
        this.clock = clock;
    }

    /**
     * Opens the log of a replica. The newest file is {@code audit.0.log}.
     *
     * @param directory is created if it does not exist
     * @param fileBytes the size at which a new file begins
     * @param files how many files to keep
     */
    public static AuditLog open(Path directory, int replica, long fileBytes, int files, InstantSource clock)
            throws IOException {
        PrivateFiles.makeDirectory(directory);
        String path = directory.toAbsolutePath().toString().replace("%", "%%");
        FileHandler file = new FileHandler(path + "/audit.%g.log", fileBytes, files, true) {
            /** Called for each file that the handler begins. */
            @Override
            protected synchronized void setOutputStream(OutputStream out) {
                super.setOutputStream(out);
                PrivateFiles.restrict(directory.resolve(NEWEST));
            }
        };
        PrivateFiles.restrict(directory.resolve(NEWEST + ".lck"));
        file.setEncoding(StandardCharsets.UTF_8.name());
        file.setFormatter(new Formatter() {
            @Override
            public String format(LogRecord line) {
                return line.getMessage() + "\n";
            }
        });
        return new AuditLog(replica, file, clock);
    }

    private static Thread thread(Runnable task) {
        Thread thread = new Thread(task, "audit");
        thread.setDaemon(true);
        return thread;
    }

    @Override
    public void record(Identity who, String from, Audited what, String outcome, @Nullable TraceId trace) {
        int unwritten = 0;
        if (!outcome.equals(DONE)) {
            synchronized (this) {
                if (!isToWrite()) {
                    leftOut++;
                    return;
                }
                unwritten = leftOut;
                leftOut = 0;
            }
        }
        JsonObject line = new JsonObject()
                .put("time", clock.instant().truncatedTo(ChronoUnit.MILLIS).toString())
                .put("replica", replica)
                .put("principal", who.principal())
                .put("proof", who.proof().name().toLowerCase(Locale.ROOT))
                .put("from", from)
                .put("action", what.action())
                .put("target", what.target())
                .put("outcome", outcome);
        if (trace != null) {
            line.put("traceId", trace.toString());
        }
        if (!what.reason().isEmpty()) {
            line.put("reason", what.reason());
        }
        if (unwritten > 0) {
            line.put("refusalsLeftOut", unwritten);
        }
        String text = line.encode();
        try {
            writer.execute(() -> file.publish(new LogRecord(java.util.logging.Level.INFO, text)));
        } catch (RejectedExecutionException full) {
            LOG.log(Level.WARNING, "the disk is too slow for the audit log; a line is missing there: {0}", text);
        }
    }

    private boolean isToWrite() {
        long now = clock.millis() / MS_PER_SECOND;
        if (now != second) {
            second = now;
            refusals = 0;
        }
        refusals++;
        return refusals <= REFUSALS_A_SECOND;
    }

    /** Writes what is waiting, for two seconds at most. */
    @Override
    public void close() {
        writer.shutdown();
        try {
            if (!writer.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                LOG.log(Level.WARNING, "the disk is too slow for the audit log; its last lines are missing");
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
        file.close();
    }
}
