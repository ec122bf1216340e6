package io.lockservice.server.storage;

import io.lockservice.server.storage.files.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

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
    private final FileChannel channel;

    private DirectoryLock(String note, FileChannel channel) {
        this.note = note;
        this.channel = channel;
    }

    /** Acquires the lock. Throws {@link DataDirectoryException} if it is already held. */
    public static DirectoryLock acquire(Path directory) throws IOException {
        String note = HELD + directory.toRealPath();
        if (System.getProperties().putIfAbsent(note, "") != null) {
            throw inUse(directory);
        }
        try {
            return new DirectoryLock(note, lock(directory));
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

    private static FileChannel lock(Path directory) throws IOException {
        FileChannel channel =
                PrivateFiles.open(DataFile.LOCK.in(directory), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock held = null;
        try {
            held = channel.tryLock();
        } catch (OverlappingFileLockException heldByThisProcess) {
            // Other code in this process holds the lock. Reported like a lock of another process.
        } finally {
            if (held == null) {
                channel.close();
            }
        }
        if (held == null) {
            throw inUse(directory);
        }
        return channel;
    }

    private static DataDirectoryException inUse(Path directory) {
        return new DataDirectoryException("The data directory " + directory + " is in use by another lockservice"
                + " process: stop that process, or give this replica a directory of its own.");
    }

    @Override
    public void close() throws IOException {
        if (channel.isOpen()) {
            channel.close();
            System.clearProperty(note);
        }
    }
}
