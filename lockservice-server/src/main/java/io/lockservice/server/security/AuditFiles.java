package io.lockservice.server.security;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;

import io.lockservice.server.storage.files.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A series of files of lines: {@code NAME.0.log} is the newest. This is no {@link java.util.logging.FileHandler}, because that
 * obeys the configuration of the ordinary log, and hides its failures.
 *
 * <p>Threading: one thread at a time. All methods block.
 */
final class AuditFiles implements Closeable {
    private final Path directory;
    private final String name;
    private final long fileBytes;
    private final int files;
    private @Nullable FileChannel newest;

    /** What identifies the open file in its file system. */
    private @Nullable Object openKey;

    /** Keeps {@code files} files. A new one begins when the newest has {@code fileBytes}. */
    AuditFiles(Path directory, String name, long fileBytes, int files) {
        this.directory = directory;
        this.name = name;
        this.fileBytes = fileBytes;
        this.files = files;
    }

    /** The size of the newest file, which is created if it is missing. */
    long size() throws IOException {
        return newest().size();
    }

    /** Appends a line with its line feed. Returns whether it begins a new file. */
    boolean append(byte[] line) throws IOException {
        boolean isFull = size() >= fileBytes;
        if (isFull) {
            close();
            Files.deleteIfExists(file(files - 1));
            for (int age = files - 2; age >= 0; age--) {
                if (Files.exists(file(age))) {
                    Files.move(file(age), file(age + 1), StandardCopyOption.ATOMIC_MOVE);
                }
            }
        }
        try {
            write(newest(), line);
        } catch (IOException failed) {
            // The next line opens the file again, and ends what is there of this one.
            close();
            throw failed;
        }
        return isFull;
    }

    /** Waits until the lines are on disk. */
    void sync() throws IOException {
        if (newest != null) {
            newest.force(false);
        }
    }

    private FileChannel newest() throws IOException {
        if (newest != null && isGone()) {
            close();
        }
        if (newest == null) {
            boolean isTorn = isTorn();
            PrivateFiles.makeDirectory(directory);
            newest = PrivateFiles.open(file(0), CREATE, APPEND);
            openKey = key();
            if (isTorn) {
                write(newest, new byte[] {'\n'});
            }
        }
        return newest;
    }

    /** Whether somebody has moved or deleted the open file, as logrotate does. Nobody would find further lines in it. */
    private boolean isGone() throws IOException {
        try {
            return !Objects.equals(openKey, key());
        } catch (NoSuchFileException gone) {
            return true;
        }
    }

    private @Nullable Object key() throws IOException {
        return Files.readAttributes(file(0), BasicFileAttributes.class).fileKey();
    }

    /** A crash or a full disk can leave half a line, which must not spoil the next one. */
    private boolean isTorn() throws IOException {
        if (Files.notExists(file(0))) {
            return false;
        }
        try (FileChannel file = FileChannel.open(file(0), READ)) {
            ByteBuffer last = ByteBuffer.allocate(1);
            return file.size() > 0 && file.read(last, file.size() - 1) == 1 && last.get(0) != '\n';
        }
    }

    private static void write(FileChannel file, byte[] bytes) throws IOException {
        for (ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining(); ) {
            file.write(rest);
        }
    }

    private Path file(int age) {
        return directory.resolve(name + "." + age + ".log");
    }

    @Override
    public void close() throws IOException {
        try (FileChannel file = newest) {
            newest = null;
            if (file != null) {
                file.force(false);
            }
        }
    }
}
