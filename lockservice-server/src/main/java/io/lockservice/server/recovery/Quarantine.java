package io.lockservice.server.recovery;

import io.lockservice.server.storage.DataDirectory;
import io.lockservice.server.storage.DataFile;
import io.lockservice.server.storage.DirectoryLock;
import io.lockservice.server.storage.DivergenceMarker;
import io.lockservice.server.storage.KnownMembers;
import io.lockservice.server.storage.files.DurableFiles;
import io.lockservice.server.storage.files.PrivateFiles;
import io.lockservice.server.storage.files.Volume;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Quarantines data that can no longer be trusted, and keeps it as evidence in a directory {@code set-aside-<n>} inside the data directory.
 * The data is durably marked before anything is moved, so a crash cannot bring it back into use.
 *
 * <p>A replica with quarantined data never bootstraps a new cell, even if the other replicas have new disks.
 *
 * <p>Threading: except for {@link #distrust}, the caller must hold the data directory's lock. All methods block.
 */
public final class Quarantine {
    private static final int KEPT = 2;

    /** The reason with which earlier versions marked data whose state differs. */
    private static final Pattern ONLY_DIFFERENT =
            Pattern.compile("behind slot (\\d{1,18}) the state of this replica has digest .*", Pattern.DOTALL);

    private Quarantine() {}

    /**
     * Durably marks the data in a directory that no process uses as not trustworthy. The next start sets it aside and
     * continues with empty data.
     *
     * @param reason for operators
     */
    public static void distrust(Path directory, String reason) {
        DirectoryLock.during(directory, () -> mark(directory, reason));
    }

    static void mark(Path directory, String reason) throws IOException {
        DurableFiles.write(DataFile.DISTRUSTED.in(directory), (reason + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Sets marked data aside, or completes that after a crash. Does nothing without a mark. */
    static void finish(Path directory) throws IOException {
        if (!DataFile.DISTRUSTED.isIn(directory)) {
            return;
        }
        DivergenceMarker difference = onlyDifferent(directory);
        if (difference != null) {
            difference.write(directory);
            DurableFiles.delete(DataFile.DISTRUSTED.in(directory));
            return;
        }
        Path kept = destination(directory);
        KnownMembers.keep(directory);
        PrivateFiles.makeDirectory(kept);
        DurableFiles.write(DataFile.REJOINING.in(directory), new byte[0]);
        for (DataFile each : DataFile.data()) {
            move(each, directory, kept);
        }
        move(DataFile.DISTRUSTED, directory, kept);
    }

    /** Moves {@code file} from one directory to another, if it is there. */
    static void move(DataFile file, Path from, Path to) throws IOException {
        if (file.isIn(from)) {
            DurableFiles.move(file.in(from), file.in(to));
        }
    }

    /**
     * The difference for which an earlier version has marked the data, which then stays in use. Null if the mark is about
     * damage, or if the journal is gone: that version had then begun to set the data aside.
     */
    private static @Nullable DivergenceMarker onlyDifferent(Path directory) {
        String reason;
        try {
            reason = new String(Files.readAllBytes(DataFile.DISTRUSTED.in(directory)), StandardCharsets.UTF_8).strip();
        } catch (IOException unreadable) {
            // The mark counts even if its text cannot be read.
            return null;
        }
        Matcher found = ONLY_DIFFERENT.matcher(reason);
        return found.matches() && DataFile.JOURNAL.isIn(directory)
                ? new DivergenceMarker(Long.parseLong(found.group(1)), reason)
                : null;
    }

    /**
     * Call this when the replica is a voter again. It then has a copy of everything that was chosen, so older data can be
     * deleted. Not earlier: if several replicas set their data aside at once, these may be the last copies.
     */
    public static void votesAgain(Path directory) throws IOException {
        List<Path> all = in(directory);
        for (Path old : all.subList(0, Math.max(0, all.size() - KEPT))) {
            DataDirectory.delete(old);
        }
        for (Path each : all) {
            DurableFiles.deleteAll(DataFile.PAST.in(each));
        }
        DurableFiles.delete(DataFile.REJOINING.in(directory));
    }

    /** The directories with data that was set aside, oldest first. */
    static List<Path> in(Path directory) throws IOException {
        return Volume.names(directory).stream()
                .filter(DataFile.SET_ASIDE::hasName)
                .map(directory::resolve)
                .sorted(Comparator.comparingInt(Quarantine::numberOf))
                .toList();
    }

    /** The directory of an attempt that a crash interrupted, or the next new one. */
    private static Path destination(Path directory) throws IOException {
        List<Path> before = in(directory);
        Path last = before.isEmpty() ? null : before.getLast();
        return last == null || DataFile.DISTRUSTED.isIn(last) ? next(directory) : last;
    }

    /** The path of the next new directory, which is not created yet. */
    static Path next(Path directory) throws IOException {
        List<Path> before = in(directory);
        int last = before.isEmpty() ? 0 : numberOf(before.getLast());
        return directory.resolve(DataFile.SET_ASIDE.fileName() + (last + 1));
    }

    private static int numberOf(Path directory) {
        String name = String.valueOf(directory.getFileName());
        return Integer.parseInt(name.substring(DataFile.SET_ASIDE.fileName().length()));
    }
}
