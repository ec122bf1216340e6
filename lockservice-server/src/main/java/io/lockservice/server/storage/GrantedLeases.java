package io.lockservice.server.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The longest lease that this replica may have granted to a leader and that may not have expired yet. A restarted
 * replica no longer knows its leases, and {@code paxos.leaseMs} may be shorter now. So the duration is stored in a file
 * next to the journal: it moves together with the journal, and earlier versions ignore it.
 *
 * <p>Threading: any thread. All methods that write block.
 */
public final class GrantedLeases implements AutoCloseable {
    static final String FILE = "lease";

    /** The maximum that the configuration allows. */
    private static final long LONGEST_MS = 60_000;

    private static final Pattern LINES = Pattern.compile("lease-ms ([0-9]{1,5})\n");

    private final Path directory;
    private final long ownMs;
    private final long longestMs;
    private boolean closed;

    private GrantedLeases(Path directory, long ownMs, long longestMs) {
        this.directory = directory;
        this.ownMs = ownMs;
        this.longestMs = longestMs;
    }

    /**
     * Reads the longest lease that earlier processes may have granted, and durably records the lease of this process.
     *
     * @param data a data directory in which the journal exists
     * @param leaseMs the configured {@code paxos.leaseMs}
     */
    public static GrantedLeases open(DataDirectory data, long leaseMs) throws IOException {
        Path directory = DataFile.JOURNAL.in(data.path());
        long earlierMs = read(directory.resolve(FILE));
        GrantedLeases leases = new GrantedLeases(directory, leaseMs, Math.max(earlierMs, leaseMs));
        if (earlierMs < leaseMs) {
            leases.write(leaseMs);
        }
        return leases;
    }

    /** The longest lease that this process or an earlier one may have granted, in milliseconds. */
    public long longestMs() {
        return longestMs;
    }

    /**
     * Call this when the process has run for {@link #longestMs}. All leases of earlier processes have expired, so only
     * the lease of this process stays on record.
     */
    public synchronized void outlived() throws IOException {
        if (!closed && ownMs < longestMs) {
            write(ownMs);
        }
    }

    /** Stops all writes, because another process may use the directory afterwards. */
    @Override
    public synchronized void close() {
        closed = true;
    }

    /**
     * The recorded lease, or 0 if there is no record. If the record is damaged or cannot be read, the longest possible
     * lease.
     */
    private static long read(Path file) {
        String lines = CheckedText.read(file);
        if (lines.isEmpty()) {
            return 0;
        }
        Matcher lease = LINES.matcher(lines);
        return lease.matches() ? Long.parseLong(lease.group(1)) : LONGEST_MS;
    }

    private void write(long leaseMs) throws IOException {
        CheckedText.write(directory.resolve(FILE), "lease-ms " + leaseMs + "\n");
    }
}
