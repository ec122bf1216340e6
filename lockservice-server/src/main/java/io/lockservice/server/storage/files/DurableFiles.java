package io.lockservice.server.storage.files;

import io.lockservice.check.Check;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * Changes files so that the change survives a power failure. What it creates is {@link PrivateFiles private}.
 *
 * <p>Threading: any thread, but one at a time for each file. All methods block.
 */
public final class DurableFiles {
    /** Ends the name under which {@link #replace} writes a file before it renames it. */
    public static final String DRAFT = ".new";

    private DurableFiles() {}

    /** Writes {@code file} in place. After a crash it may be missing or incomplete. */
    public static void write(Path file, byte[] content) throws IOException {
        writeContent(file, content);
        DirectoryFiles.force(parent(file));
    }

    /** Replaces the content of {@code file}. After a crash, it has either the old or the new content. */
    public static void replace(Path file, byte[] content) throws IOException {
        replace(file, content, file.resolveSibling(file.getFileName() + DRAFT));
    }

    /** Same as {@link #replace(Path, byte[])}. {@code draft} ceases to exist in the step in which {@code file} changes. */
    public static void replace(Path file, byte[] content, Path draft) throws IOException {
        writeContent(draft, content);
        move(draft, file);
    }

    /** Moves a file or a directory in one step. */
    public static void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        DirectoryFiles.force(parent(to));
        if (!parent(from).equals(parent(to))) {
            DirectoryFiles.force(parent(from));
        }
    }

    /** Deletes {@code file} if it exists. */
    public static void delete(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            DirectoryFiles.force(parent(file));
        }
    }

    /** Deletes {@code top} and all that is in it, if it exists. Does not follow links. A crash may leave any part. */
    public static void deleteAll(Path top) throws IOException {
        if (Files.isDirectory(top, LinkOption.NOFOLLOW_LINKS)) {
            for (String name : new DirectoryFiles(top).names()) {
                deleteAll(top.resolve(name));
            }
        }
        delete(top);
    }

    /**
     * Creates {@code directory} and its missing parents. Also syncs parents that already exist, because an earlier
     * process may have created them and crashed before their names were durable.
     */
    public static void makeDirectory(Path directory) throws IOException {
        makeDirectory(directory, DirectoryFiles::force);
    }

    /** Makes the names in a directory durable. */
    interface Forcing {
        void force(Path directory) throws IOException;
    }

    static void makeDirectory(Path directory, Forcing names) throws IOException {
        PrivateFiles.makeDirectory(directory);
        Path parent = directory.toAbsolutePath().getParent();
        if (parent == null || !Files.isReadable(parent)) {
            // This user cannot read the parent, so it did not create the name in it. Service managers set up
            // directories like this.
            return;
        }
        names.force(parent);
        for (Path above = parent.getParent(); above != null; above = above.getParent()) {
            try {
                names.force(above);
            } catch (IOException notOurs) {
                // This user may not read the directory, or its file system cannot sync directories. Either way, no
                // process of this user created a name in it.
                return;
            }
        }
    }

    private static void writeContent(Path file, byte[] content) throws IOException {
        try (FileChannel channel = PrivateFiles.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
    }

    private static Path parent(Path file) {
        return Check.present(file.toAbsolutePath().getParent(), "a file is in a directory");
    }
}
