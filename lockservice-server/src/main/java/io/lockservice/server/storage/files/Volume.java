package io.lockservice.server.storage.files;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * Helpers for a directory that an operator chose. It may be a mounted volume, a link to one, or a path in a container.
 * All methods block. Any thread may call them.
 */
public final class Volume {
    /** The result if the file system does not report its size. A write without enough space still fails. */
    static final long UNKNOWN_BYTES = 1L << 62;

    /**
     * Names that file systems, quotas and file managers create in the root of a volume, besides those that begin with a
     * dot.
     */
    private static final Set<String> BROUGHT = Set.of(
            "lost+found",
            "aquota.user",
            "aquota.group",
            "quota.user",
            "quota.group",
            "@eaDir",
            "#recycle",
            "#snapshot",
            "desktop.ini",
            "Thumbs.db",
            "$RECYCLE.BIN",
            "System Volume Information");

    private Volume() {}

    /** The free space for {@code directory}, in bytes. */
    public static long freeBytes(Path directory) throws IOException {
        // A FileStore would look for the mount point, which may be invisible to a process in a chroot or a container.
        File asked = directory.toFile();
        long freeBytes = freeBytes(asked.getUsableSpace(), asked.getTotalSpace());
        if (freeBytes == UNKNOWN_BYTES && !Files.isDirectory(directory)) {
            throw new NoSuchFileException(directory.toString());
        }
        return freeBytes;
    }

    /** Some network file systems report a total size of 0 bytes, or more bytes than fit into a long. */
    static long freeBytes(long usableBytes, long totalBytes) {
        boolean isKnown = usableBytes >= 0 && totalBytes != 0;
        return isKnown ? Math.min(usableBytes, UNKNOWN_BYTES) : UNKNOWN_BYTES;
    }

    /** The names in {@code directory}, sorted, without those that come with a volume. */
    public static List<String> names(Path directory) throws IOException {
        return new DirectoryFiles(directory)
                .names().stream()
                        .filter(name -> !name.startsWith(".") && !BROUGHT.contains(name))
                        .toList();
    }
}
