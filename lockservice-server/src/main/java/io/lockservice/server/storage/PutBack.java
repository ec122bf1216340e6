package io.lockservice.server.storage;

import io.lockservice.server.storage.files.DirectoryFiles;
import io.lockservice.server.storage.files.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * Puts data that was set aside back into use, and sets the current data aside instead. This is always safe: no process
 * has used the old data since, so it still contains every promise that was made with it.
 *
 * <p>A file is moved only if it is not yet in its place, so a second run completes one that a crash interrupted. Until
 * then the replica refuses to start.
 */
public final class PutBack {
    /** Exists while data is being put back. Lists what is put back, and where the replaced data goes. */
    private static final String FILE = "putting-back";

    private PutBack() {}

    /**
     * Puts the data in {@code name} back into use. Blocks.
     *
     * @param name a directory {@code set-aside-<n>} in {@code directory}
     * @return the directory with the data that was replaced
     * @throws DataDirectoryException if a process uses the directory, or if {@code name} does not exist or has no
     *     identity
     * @throws IOException if the disk fails
     */
    public static Path of(Path directory, String name) throws IOException {
        Path from = directory.resolve(name);
        boolean isInterrupted = Files.exists(directory.resolve(FILE));
        if (!SetAside.isName(name) || (!isInterrupted && !Files.isDirectory(from))) {
            throw new DataDirectoryException("There is no " + name + " in " + directory + " but "
                    + SetAside.in(directory).stream().map(Path::getFileName).toList()
                    + ": name one of them with --from.");
        }
        DirectoryLock lock = DirectoryLock.acquire(directory);
        try {
            return replace(directory, from);
        } finally {
            lock.close();
        }
    }

    /** Fails if a put-back was interrupted, because the directory may then contain a mixture of both data. */
    static void refuseUnfinished(Path directory) throws IOException {
        Path note = directory.resolve(FILE);
        if (Files.exists(note)) {
            throw new DataDirectoryException(
                    "In " + directory + " data were being put back, and that was interrupted: run"
                            + " put-back --data " + directory + " --from "
                            + Files.readString(note).lines().findFirst().orElse("set-aside-1") + " again.");
        }
    }

    private static Path replace(Path directory, Path from) throws IOException {
        Path note = directory.resolve(FILE);
        if (!Files.exists(note)) {
            begin(directory, from);
        }
        List<String> lines = Files.readString(note).lines().toList();
        if (lines.size() < 3 || !lines.get(0).equals(String.valueOf(from.getFileName()))) {
            throw new DataDirectoryException(
                    "Another put-back in " + directory + " was interrupted (" + lines + "): finish that one first.");
        }
        Path replaced = directory.resolve(lines.get(1));
        PrivateFiles.makeDirectory(replaced);
        for (String each : SetAside.MOVED) {
            // If a listed file is no longer in the directory that is put back, it was already moved.
            boolean isInPlace = lines.contains(each) && !Files.exists(from.resolve(each));
            if (!isInPlace) {
                move(directory.resolve(each), replaced.resolve(each));
                move(from.resolve(each), directory.resolve(each));
            }
        }
        Identity identity = DataDirectory.readIdentity(directory.resolve(DataDirectory.IDENTITY));
        DataDirectory.write(directory, identity.after(Long.parseLong(lines.get(2))));
        SetAside.mark(replaced, "replaced by " + from.getFileName() + ", which was put back");
        Files.deleteIfExists(directory.resolve(SetAside.REJOINING));
        Files.deleteIfExists(directory.resolve(SetAside.MARK));
        DataDirectory.deleteAll(from);
        DirectoryFiles.force(directory);
        Files.delete(note);
        DirectoryFiles.force(directory);
        return replaced;
    }

    private static void begin(Path directory, Path from) throws IOException {
        Path kept = from.resolve(DataDirectory.IDENTITY);
        if (!Files.exists(kept)) {
            throw new DataDirectoryException("There is no identity in " + from + ", so no replica can start from it.");
        }
        long incarnation =
                Math.max(DataDirectory.readIdentity(kept).incarnation(), DataDirectory.incarnationIn(directory));
        StringBuilder text = new StringBuilder();
        text.append(from.getFileName()).append('\n');
        text.append(SetAside.next(directory).getFileName()).append('\n');
        text.append(incarnation).append('\n');
        for (String each : SetAside.MOVED) {
            if (Files.exists(from.resolve(each))) {
                text.append(each).append('\n');
            }
        }
        DataDirectory.replace(directory, FILE, text.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static void move(Path from, Path to) throws IOException {
        if (Files.exists(from)) {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
            DirectoryFiles.force(Path.of(String.valueOf(to.getParent())));
            DirectoryFiles.force(Path.of(String.valueOf(from.getParent())));
        }
    }
}
