package io.lockservice.server.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The content limit of version 1 on this replica. Version 1 compared contents with its configured limit while it
 * applied the log. Its entries must therefore be applied with the same limit as long as they are in the log, even if
 * the configuration changes. The first start after an upgrade records the limit that is configured at that time.
 *
 * @param process the incarnation of the last process that knew this file. If a later process used the data, it ran
 *     version 1, possibly with another configuration
 * @param maxContentBytes the limit
 */
record Version1ContentLimit(long process, int maxContentBytes) {
    private static final Pattern LINES = Pattern.compile("process (\\d{1,18})\nmax-content-bytes (\\d{1,9})\n");

    /**
     * Updates the record when process {@code next} starts on data that process {@code last} used. Call this before the
     * new incarnation is stored.
     */
    static void nextProcess(Path directory, long last, long next) throws IOException {
        Integer known = recorded(directory, last);
        if (known != null) {
            new Version1ContentLimit(next, known).write(directory);
        }
    }

    /**
     * The limit for entries of version 1. Records {@code configured} if process {@code process} finds no valid record.
     */
    static int of(Path directory, long process, int configured) throws IOException {
        Version1ContentLimit known = read(directory);
        if (known != null && known.process == process) {
            return known.maxContentBytes;
        }
        new Version1ContentLimit(process, configured).write(directory);
        return configured;
    }

    /** The limit that the process after {@code last} would use, or null if that is the configured one. Writes nothing. */
    static @Nullable Integer recorded(Path directory, long last) {
        Version1ContentLimit known = read(directory);
        return known == null || known.process < last ? null : known.maxContentBytes;
    }

    /**
     * The record, or null if there is none. A damaged record counts as none, because the configured limit has rarely
     * changed since.
     */
    private static @Nullable Version1ContentLimit read(Path directory) {
        Matcher parts = LINES.matcher(CheckedText.read(DataFile.FIRST_LIMIT.in(directory)));
        return parts.matches()
                ? new Version1ContentLimit(Long.parseLong(parts.group(1)), Integer.parseInt(parts.group(2)))
                : null;
    }

    private void write(Path directory) throws IOException {
        CheckedText.write(
                DataFile.FIRST_LIMIT.in(directory),
                "process " + process + "\nmax-content-bytes " + maxContentBytes + "\n");
    }
}
