package io.lockservice.client.fencing;

import io.lockservice.api.PercentText;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Stores tokens in a text file, with one line {@code <token> <resource, percent-encoded>} per resource and a checksum at the
 * end. To save a token, it writes a new file, syncs it to disk and renames it over the old one. So a crash leaves either the
 * old or the new file intact. Suitable for a few thousand resources, since every save writes all of them.
 *
 * <p>Only one store can have the file open at a time. Thread-safe.
 */
public final class FileTokenStore implements TokenStore, Closeable {
    private static final String HEADER = "lockservice tokens 1";
    private static final String CHECKSUM_PREFIX = "crc32c ";

    /**
     * The prefix of the system properties that mark token files as open in this JVM. System properties are used because all class loaders
     * share them.
     *
     * <p>The mark makes a second {@link #open} fail without opening the lock file. Opening and closing that file would release the first
     * store's lock: on POSIX systems, a process loses its lock on a file when it closes any descriptor of that file.
     */
    private static final String OPEN_FILE_PROPERTY_PREFIX = "io.lockservice.client.fencing.open:";

    private final Path file;
    private final Path temporaryFile;
    private final FileChannel lockFile;
    private final Map<String, Long> tokens = new TreeMap<>();

    private final AtomicBoolean isReservedForGuard = new AtomicBoolean();

    private FileTokenStore(Path file, FileChannel lockFile) {
        this.file = file;
        this.temporaryFile = file.resolveSibling(file.getFileName() + ".new");
        this.lockFile = lockFile;
    }

    /**
     * Opens the store in {@code file}. The file need not exist, but its directory must.
     *
     * @throws IOException if the file cannot be read, is damaged, or is already open. A damaged file is not changed: an
     *     operator has to decide whether the resource may start without it
     */
    public static FileTokenStore open(Path file) throws IOException {
        Path real = realPath(file);
        if (System.getProperties().putIfAbsent(OPEN_FILE_PROPERTY_PREFIX + real, "") != null) {
            throw inUseException(real);
        }
        try {
            return runUninterruptibly(() -> lockAndRead(real));
        } catch (IOException | RuntimeException e) {
            System.clearProperty(OPEN_FILE_PROPERTY_PREFIX + real);
            throw e;
        }
    }

    /** Returns the same path for every name of the file, including symbolic links. */
    private static Path realPath(Path file) throws IOException {
        Path absolute = file.toAbsolutePath();
        Path directory = absolute.getParent();
        return Files.exists(absolute) || directory == null
                ? absolute.toRealPath()
                : directory.toRealPath().resolve(absolute.getFileName());
    }

    private static FileTokenStore lockAndRead(Path file) throws IOException {
        FileChannel lockFile = FileChannel.open(
                file.resolveSibling(file.getFileName() + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (tryLockFile(lockFile) == null) {
                throw inUseException(file);
            }
            FileTokenStore store = new FileTokenStore(file, lockFile);
            store.readTokens();
            return store;
        } catch (IOException | RuntimeException e) {
            lockFile.close();
            throw e;
        }
    }

    private static IOException inUseException(Path file) {
        return new IOException("the tokens in " + file + " are in use by another guard");
    }

    /** Reserves this store for one {@link TokenGuard}; throws if it already has one. */
    void reserveForGuard() throws IOException {
        if (isReservedForGuard.getAndSet(true)) {
            throw inUseException(file);
        }
    }

    @Override
    public synchronized Map<String, Long> load() {
        return Map.copyOf(tokens);
    }

    @Override
    public synchronized void save(String resource, long token) throws IOException {
        if (!lockFile.isOpen()) {
            throw new IOException("the store of " + file + " is closed");
        }
        Map<String, Long> all = new TreeMap<>(tokens);
        all.merge(resource, token, Math::max);
        // Update the map only after a successful write. If the write fails, the TokenGuard refuses the current
        // request, and retries the save on the next request.
        tokens.putAll(runUninterruptibly(() -> writeTokens(all)));
    }

    /**
     * Runs {@code work} to completion even if the thread is interrupted, and then restores the interrupt flag. An interrupt closes the file
     * channel in use, so interrupted work is run again from the start.
     */
    private static <T> T runUninterruptibly(IoTask<T> work) throws IOException {
        boolean interrupted = Thread.interrupted();
        try {
            while (true) {
                try {
                    return work.run();
                } catch (ClosedByInterruptException e) {
                    interrupted |= Thread.interrupted();
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private interface IoTask<T> {
        T run() throws IOException;
    }

    private Map<String, Long> writeTokens(Map<String, Long> all) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(formatTokens(all).getBytes(StandardCharsets.US_ASCII));
        try (FileChannel out = FileChannel.open(
                temporaryFile,
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                StandardOpenOption.TRUNCATE_EXISTING)) {
            while (bytes.hasRemaining()) {
                out.write(bytes);
            }
            out.force(true);
        }
        Files.move(temporaryFile, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        forceDirectory();
        return all;
    }

    /** Closes the store, so that the file can be opened again. Later saves fail. */
    @Override
    public synchronized void close() throws IOException {
        if (lockFile.isOpen()) {
            lockFile.close();
            System.clearProperty(OPEN_FILE_PROPERTY_PREFIX + file);
        }
    }

    private static @Nullable FileLock tryLockFile(FileChannel channel) throws IOException {
        try {
            return channel.tryLock();
        } catch (OverlappingFileLockException e) {
            // Other code in this process has locked the file.
            return null;
        }
    }

    /** Syncs the directory, so that a power failure cannot undo the rename. Skipped on Windows, where Java cannot open a directory. */
    private void forceDirectory() throws IOException {
        Path directory = file.getParent();
        if (directory != null && !System.getProperty("os.name").startsWith("Windows")) {
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }

    private static String formatTokens(Map<String, Long> tokens) {
        StringBuilder text = new StringBuilder(HEADER).append('\n');
        tokens.forEach((resource, token) -> text.append(token)
                .append(' ')
                .append(PercentText.encode(resource))
                .append('\n'));
        return text + CHECKSUM_PREFIX + checksum(text.toString()) + "\n";
    }

    private void readTokens() throws IOException {
        if (!Files.exists(file)) {
            return;
        }
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        int end = text.lastIndexOf(CHECKSUM_PREFIX);
        String content = end < 0 ? "" : text.substring(0, end);
        if (!content.startsWith(HEADER + "\n")
                || !text.substring(end).equals(CHECKSUM_PREFIX + checksum(content) + "\n")) {
            throw new IOException(file
                    + " is corrupt, or is not a token file. Without it, former lock holders could be accepted: restore it, or"
                    + " delete it when all of them have certainly exited");
        }
        content.lines().skip(1).forEach(line -> {
            int space = line.indexOf(' ');
            tokens.put(PercentText.decode(line.substring(space + 1)), Long.parseLong(line.substring(0, space)));
        });
    }

    private static String checksum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.ISO_8859_1));
        return Long.toHexString(crc.getValue());
    }
}
