package io.lockservice.server.security;

import io.lockservice.server.security.Audit.Author;
import io.lockservice.text.ControlCharacters;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Writes one line of JSON for each action. A separate thread writes, so that a slow disk does not delay any request.
 *
 * <p>Only operators can make old changes disappear. Refusals have files of their own. The changes of other callers may take a part
 * of each file of changes, but never fill it: beyond that they go to the files of the overflow.
 *
 * <p>Threading: any thread.
 */
public final class AuditLog implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(AuditLog.class.getName());
    private static final long CLOSE_SECONDS = 10;

    /** How many requests may wait for a slow disk. For the changes of operators there is as much room again. */
    private static final int MAX_WAITING = 10_000;

    /** Maximum number of refusals written per second. Further ones are only counted. */
    private static final int REFUSALS_A_SECOND = 10;

    /** The path and the method of a refused request can be any text. */
    private static final int MAX_REFUSED_CHARS = 256;

    /** A principal that is no operator may take this part of a file of changes. */
    private static final int SHARES = 16;

    private static final long MS_PER_SECOND = 1_000;

    private final int replica;
    private final long fileBytes;
    private final InstantSource clock;
    private final ThreadPoolExecutor writer = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("audit").factory());
    private long second;
    private int refusalsInSecond;
    private int leftOut;

    // Only the writer uses these.
    private final AuditFiles changes;
    private final AuditFiles overflow;
    private final AuditFiles refusals;
    private final Map<String, Long> takenBytes = new HashMap<>();

    /** The actions of one request. */
    private record Entry(Instant time, Author author, List<AuditDescription> actions, String outcome, int leftOut) {
        boolean isRefusal() {
            return AuditLog.isRefusal(outcome);
        }

        boolean isChangeOfOperator() {
            return !isRefusal() && author.who().isOperator();
        }
    }

    private AuditLog(Path directory, int replica, long fileBytes, int files, InstantSource clock) {
        this.replica = replica;
        this.fileBytes = fileBytes;
        this.clock = clock;
        this.changes = new AuditFiles(directory, "audit", fileBytes, files);
        this.overflow = new AuditFiles(directory, "audit.overflow", fileBytes, files);
        this.refusals = new AuditFiles(directory, "audit.refusals", fileBytes, files);
    }

    /**
     * Opens the log of a replica. The newest file of changes is {@code audit.0.log}.
     *
     * @param directory is created if it does not exist
     * @param fileBytes the size at which a new file begins
     * @param files how many files of each kind to keep
     */
    public static AuditLog open(Path directory, int replica, long fileBytes, int files, InstantSource clock)
            throws IOException {
        AuditLog log = new AuditLog(directory, replica, fileBytes, files, clock);
        // A replica that cannot open its audit log does not start.
        log.changes.size();
        return log;
    }

    private static boolean isRefusal(String outcome) {
        return !outcome.equals(Audit.DONE) && !outcome.equals(Audit.UNKNOWN);
    }

    /** Records the actions of one request. Never blocks. */
    synchronized void record(Author author, List<AuditDescription> actions, String outcome) {
        if (actions.isEmpty()) {
            return;
        }
        int unwritten = 0;
        if (isRefusal(outcome)) {
            if (!hasRoomForRefusal()) {
                leftOut++;
                return;
            }
            unwritten = leftOut;
            leftOut = 0;
        }
        Entry entry = new Entry(clock.instant(), author, actions, outcome, unwritten);
        int mostWaiting = entry.isChangeOfOperator() ? 2 * MAX_WAITING : MAX_WAITING;
        if (writer.isShutdown() || writer.getQueue().size() >= mostWaiting) {
            actions.forEach(each -> missing(line(entry, each), "it is closed, or the disk is too slow"));
        } else {
            writer.execute(() -> write(entry));
        }
    }

    private boolean hasRoomForRefusal() {
        long now = clock.millis() / MS_PER_SECOND;
        if (now != second) {
            second = now;
            refusalsInSecond = 0;
        }
        refusalsInSecond++;
        return refusalsInSecond <= REFUSALS_A_SECOND && writer.getQueue().size() < MAX_WAITING / 2;
    }

    private void write(Entry entry) {
        for (AuditDescription each : entry.actions()) {
            String line = line(entry, each);
            try {
                append(entry, (line + "\n").getBytes(StandardCharsets.UTF_8));
            } catch (IOException failed) {
                missing(line, failed.toString());
            }
        }
        // In a burst the lines would wait for each other's syncs.
        if (entry.isChangeOfOperator() && writer.getQueue().isEmpty()) {
            try {
                changes.sync();
            } catch (IOException failed) {
                LOG.log(Level.WARNING, "could not sync the audit log: {0}", failed.toString());
            }
        }
    }

    private void append(Entry entry, byte[] line) throws IOException {
        Identity who = entry.author().who();
        if (entry.isRefusal()) {
            refusals.append(line);
        } else if (!who.isOperator() && !takeShare(who.principal(), line.length)) {
            overflow.append(line);
        } else if (changes.append(line)) {
            takenBytes.clear();
        }
    }

    /** All shares lie in the first half of a file. So they do not fill it, however many principals and restarts there are. */
    private boolean takeShare(String principal, int bytes) throws IOException {
        if (changes.size() + bytes > fileBytes / 2 || takenBytes.getOrDefault(principal, 0L) >= fileBytes / SHARES) {
            return false;
        }
        takenBytes.merge(principal, (long) bytes, Long::sum);
        return true;
    }

    private static void missing(String line, String why) {
        LOG.log(Level.ERROR, "a line is missing in the audit log ({0}): {1}", why, line);
    }

    private String line(Entry entry, AuditDescription what) {
        Author author = entry.author();
        JsonObject line = new JsonObject()
                .put("time", entry.time().truncatedTo(ChronoUnit.MILLIS).toString())
                .put("replica", replica)
                .put("principal", author.who().principal())
                .put("proof", author.who().credentials().name().toLowerCase(Locale.ROOT))
                .put("from", author.from())
                .put("action", entry.isRefusal() ? cut(what.action()) : what.action())
                .put("target", entry.isRefusal() ? cut(what.target()) : what.target())
                .put("outcome", entry.outcome());
        what.details().forEach(line::put);
        if (author.trace() != null) {
            line.put("traceId", author.trace().toString());
        }
        if (!author.reason().isEmpty()) {
            line.put("reason", author.reason());
        }
        if (entry.leftOut() > 0) {
            line.put("refusalsLeftOut", entry.leftOut());
        }
        return ControlCharacters.escaped(line.encode());
    }

    private static String cut(String text) {
        return text.codePointCount(0, text.length()) <= MAX_REFUSED_CHARS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_REFUSED_CHARS)) + "...";
    }

    private void closeFiles() {
        for (AuditFiles each : List.of(changes, overflow, refusals)) {
            try {
                each.close();
            } catch (IOException failed) {
                LOG.log(Level.WARNING, "could not close the audit log: {0}", failed.toString());
            }
        }
    }

    /** Writes what is waiting, for ten seconds at most. */
    @Override
    public void close() {
        synchronized (this) {
            if (!writer.isShutdown()) {
                writer.execute(this::closeFiles);
                writer.shutdown();
            }
        }
        try {
            if (!writer.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                LOG.log(Level.ERROR, "the disk is too slow for the audit log; its last lines are missing");
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
