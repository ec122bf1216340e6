package io.lockservice.server.storage;

import io.lockservice.server.storage.files.DirectoryFiles;
import io.lockservice.server.storage.files.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Keeps data that can no longer be trusted as evidence, in a directory {@code set-aside-<n>} inside the data directory.
 * The data is durably marked before anything is moved, so a crash cannot bring it back into use.
 *
 * <p>Threading: only the holder of the data directory's lock may use this. All methods block.
 */
final class SetAside {
    /** If this file exists, the data is not trustworthy. Its text is the reason, for operators. */
    static final String MARK = "distrusted";

    /**
     * Exists from the time data was set aside until this replica is a voter again. Until then, no data that was set
     * aside is deleted.
     */
    static final String REJOINING = "rejoining";

    private static final String PREFIX = "set-aside-";
    private static final Pattern DIRECTORY = Pattern.compile(PREFIX + "[0-9]{1,9}");
    private static final int KEPT = 2;
    /** The files that belong to the data. The identity is last, because no replica can start without it. */
    static final List<String> MOVED = List.of(
            DataDirectory.JOURNAL, DataDirectory.CHECKPOINTS, Difference.FILE, FirstLimit.FILE, DataDirectory.IDENTITY);

    private SetAside() {}

    /** Whether {@code name} is the name of a directory with data that was set aside. */
    static boolean isName(String name) {
        return DIRECTORY.matcher(name).matches();
    }

    /** The directories with data that was set aside, oldest first. */
    static List<Path> in(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(each -> isName(String.valueOf(each.getFileName())))
                    .sorted(Comparator.comparingInt(SetAside::numberOf))
                    .toList();
        }
    }

    /** Durably marks the data in {@code directory} as not trustworthy. */
    static void mark(Path directory, String reason) throws IOException {
        DataDirectory.writeDurably(directory.resolve(MARK), (reason + "\n").getBytes(StandardCharsets.UTF_8));
        DirectoryFiles.force(directory);
    }

    static boolean isMarked(Path directory) {
        return Files.exists(directory.resolve(MARK));
    }

    /** Sets the marked data aside, or completes that after a crash. Returns the directory that now contains it. */
    static Path carryOut(Path directory) throws IOException {
        Path kept = destination(directory);
        KnownMembers.keep(directory);
        PrivateFiles.makeDirectory(kept);
        DataDirectory.writeDurably(directory.resolve(REJOINING), new byte[0]);
        for (String name : MOVED) {
            if (Files.exists(directory.resolve(name))) {
                Files.move(directory.resolve(name), kept.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        DirectoryFiles.force(kept);
        DirectoryFiles.force(directory);
        Files.move(directory.resolve(MARK), kept.resolve(MARK), StandardCopyOption.ATOMIC_MOVE);
        DirectoryFiles.force(kept);
        DirectoryFiles.force(directory);
        return kept;
    }

    /**
     * Called when the replica is a voter again. It then has a copy of everything that was chosen, so older data can be
     * deleted. Not earlier: if several replicas set their data aside at once, these may be the last copies.
     */
    static void votesAgain(Path directory) throws IOException {
        keepNewest(directory);
        Files.deleteIfExists(directory.resolve(REJOINING));
    }

    /** The directory of an attempt that a crash interrupted, or the next new one. */
    private static Path destination(Path directory) throws IOException {
        List<Path> before = in(directory);
        Path last = before.isEmpty() ? null : before.get(before.size() - 1);
        return last == null || Files.exists(last.resolve(MARK)) ? next(directory) : last;
    }

    /** The path of the next new directory, which is not created yet. */
    static Path next(Path directory) throws IOException {
        List<Path> before = in(directory);
        int last = before.isEmpty() ? 0 : numberOf(before.get(before.size() - 1));
        return directory.resolve(PREFIX + (last + 1));
    }

    private static void keepNewest(Path directory) throws IOException {
        List<Path> all = in(directory);
        for (Path old : all.subList(0, Math.max(0, all.size() - KEPT))) {
            DataDirectory.deleteAll(old);
        }
    }

    private static int numberOf(Path directory) {
        return Integer.parseInt(String.valueOf(directory.getFileName()).substring(PREFIX.length()));
    }
}
