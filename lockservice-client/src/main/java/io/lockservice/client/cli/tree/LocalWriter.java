package io.lockservice.client.cli.tree;

import io.lockservice.client.cli.shell.FileAccess;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.UUID;

/** Changes the local side of an export. It follows no link: it creates each directory itself, or has listed it as a real one. */
record LocalWriter(LocalDirectory directory) {
    private static final String PART = temporaryName();

    /** A name for the spool in the top. Some systems keep the name of an open file, so it is not that of the parts. */
    Path spool() {
        return directory.file(temporaryName());
    }

    private static String temporaryName() {
        return ".lockctl-" + UUID.randomUUID() + ".part";
    }

    /** Whether the file system takes names that differ only in case for the same. */
    boolean ignoresCase() throws IOException {
        Path probe = Files.createFile(directory.file(PART));
        try {
            return Files.exists(probe.resolveSibling(PART.toUpperCase(Locale.ROOT)));
        } finally {
            Files.delete(probe);
        }
    }

    void delete(String path) throws IOException {
        Files.deleteIfExists(directory.file(path));
    }

    void createDirectory(String path) throws IOException {
        Files.createDirectory(directory.file(path));
    }

    /** Renames a complete file into its place. So nobody finds half of it, and other hard links keep the old content. */
    void write(String path, byte[] content, boolean isNew) throws IOException {
        Path file = directory.file(path);
        Path part = file.resolveSibling(PART);
        try {
            try (OutputStream out = Files.newOutputStream(part, StandardOpenOption.CREATE_NEW)) {
                // The old mode may keep others out, and may not allow to open the file for writing.
                if (!isNew) {
                    FileAccess.copy(file, part);
                }
                out.write(content);
            }
            if (isNew) {
                // This fails if the file system takes the name for that of another file.
                Files.move(part, file);
            } else {
                Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
            }
        } finally {
            Files.deleteIfExists(part);
        }
    }
}
