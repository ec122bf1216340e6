package io.lockservice.server.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Whether version 1 was the last version without a cluster version that used a data directory. The first leader after an upgrade records the cluster version, and must know which features the cell had. That leader may be a later process than the first one.
 */
final class Version1Marker {
    private static final Pattern LINES = Pattern.compile("process (\\d{1,18})\n");

    private Version1Marker() {}

    /**
     * Finds the answer for the process after {@code last}, and keeps it for the next one. Call this before the new incarnation is
     * stored.
     *
     * @param wasFirstVersion whether the process {@code last} ran version 1
     */
    static boolean nextProcess(Path directory, long last, long next, boolean wasFirstVersion) throws IOException {
        Path file = DataFile.FOLLOWS_FIRST.in(directory);
        Matcher known = LINES.matcher(CheckedText.read(file));
        // Versions 2 to 6 leave the file as it is, so it is outdated after them.
        boolean follows = wasFirstVersion || (known.matches() && Long.parseLong(known.group(1)) >= last);
        if (follows) {
            CheckedText.write(file, "process " + next + "\n");
        } else {
            Files.deleteIfExists(file);
        }
        return follows;
    }
}
