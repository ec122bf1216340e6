package io.lockservice.client.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/** The directory with a cell's data, deleted together with the cell. */
record TemporaryDirectory(Path directory) {
    /** The beginning of the names of temporary directories. The process id tells which test run has left one behind. */
    static final String PREFIX = "lockservice-cell-" + ProcessHandle.current().pid() + "-";

    /** Creates a new directory among the system's temporary files. */
    static TemporaryDirectory temporary() {
        try {
            return new TemporaryDirectory(Files.createTempDirectory(PREFIX));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create a temporary directory", e);
        }
    }

    Path ofReplica(int id) {
        return directory.resolve("replica-" + id);
    }

    /** Deletes the directory and everything in it. */
    void delete() {
        try {
            Files.walkFileTree(directory, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                    Files.deleteIfExists(file);
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult postVisitDirectory(Path folder, @Nullable IOException failed)
                        throws IOException {
                    Files.deleteIfExists(folder);
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete the data of the cell in " + directory, e);
        }
    }
}
