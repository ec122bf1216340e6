package io.lockservice.server.storage;

import io.lockservice.server.storage.files.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * An exclusive lock on a directory, within this process and among processes. Threading: any thread.
 *
 * <p>The lock of the operating system belongs to the process, and it is lost as soon as the process closes <em>any</em>
 * channel to the file. A second attempt in the same process must therefore not even open the file. So the locks of this
 * process are listed in the system properties, which all of its class loaders share.
 */
public final class DirectoryLock implements AutoCloseable {
    private static final String HELD = "io.lockservice.server.storage.held:";

    private final String note;

    /** Null if a reader has found no file to lock. */
    private final @Nullable FileChannel channel;

    private boolean isClosed;

    private DirectoryLock(String note, @Nullable FileChannel channel) {
        this.note = note;
        this.channel = channel;
    }

    /** Acquires the lock. Throws {@link DataDirectoryException} if it is already held. */
    public static DirectoryLock acquire(Path directory) throws IOException {
        return acquire(directory, false);
    }

    /** Same as {@link #acquire}, but needs no right to write, and creates no file. */
    static DirectoryLock acquireToRead(Path directory) throws IOException {
        return acquire(directory, true);
    }

    private static DirectoryLock acquire(Path directory, boolean onlyReads) throws IOException {
        String note = HELD + directory.toRealPath();
        if (System.getProperties().putIfAbsent(note, "") != null) {
            throw inUse(directory, onlyReads);
        }
        try {
            // A running replica has the file, so only a copy lacks it.
            boolean isCopy = onlyReads && !DataFile.LOCK.isIn(directory);
            return new DirectoryLock(note, isCopy ? null : lock(directory, onlyReads));
        } catch (IOException | RuntimeException failed) {
            System.clearProperty(note);
            throw failed;
        }
    }

    /** Changes files. */
    public interface Change {
        /** Makes the change. */
        void run() throws IOException;
    }

    /** Holds the lock during {@code change}. Throws {@link DataDirectoryException} if it is already held, or the disk fails. */
    public static void during(Path directory, Change change) {
        try {
            DirectoryLock lock = acquire(directory);
            try {
                change.run();
            } finally {
                lock.close();
            }
        } catch (IOException failed) {
            throw DataDirectoryException.unusable(directory, failed);
        }
    }

    private static FileChannel lock(Path directory, boolean onlyReads) throws IOException {
        Path file = DataFile.LOCK.in(directory);
        FileChannel channel = onlyReads
                ? FileChannel.open(file, StandardOpenOption.READ)
                : PrivateFiles.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock held = null;
        try {
            held = channel.tryLock(0, Long.MAX_VALUE, onlyReads);
        } catch (OverlappingFileLockException heldByThisProcess) {
            // Other code in this process holds the lock. Reported like a lock of another process.
        } finally {
            if (held == null) {
                channel.close();
            }
        }
        if (held == null) {
            throw inUse(directory, onlyReads);
        }
        return channel;
    }

    private static DataDirectoryException inUse(Path directory, boolean onlyReads) {
        return new DataDirectoryException(
                "The data directory " + directory + " is in use by another lockservice" + " process: "
                        + (onlyReads
                                ? "stop that replica first."
                                : "stop that process, or give this replica a directory of its own."));
    }

    @Override
    public synchronized void close() throws IOException {
        if (!isClosed) {
            isClosed = true;
            if (channel != null) {
                channel.close();
            }
            System.clearProperty(note);
        }
    }
}
