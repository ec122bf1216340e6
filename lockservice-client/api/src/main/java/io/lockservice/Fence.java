package io.lockservice;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/**
 * The guard with which a resource refuses former holders. It remembers the largest {@linkplain Hold#token token} for each name, and refuses
 * smaller ones. It needs no cell. Each name takes memory, so do not let clients choose the names. Thread-safe.
 */
public interface Fence extends Closeable {
    /** Creates a fence for data that does not survive a restart either. */
    static Fence inMemory() {
        return Providers.find().fence();
    }

    /**
     * Opens a fence that saves each new token in this file, with one fsync. Keep the file as long as the data.
     *
     * @throws IOException if the file is damaged, or another fence has it open
     */
    static Fence inFile(Path file) throws IOException {
        return Providers.find().fence(file);
    }

    /**
     * Runs {@code action}, and admits no larger token for {@code resource} until it has ended. Actions with the same token can overlap.
     *
     * @throws LockLostException if the fence has seen a larger token. The action has not run
     * @throws UncheckedIOException if the token could not be saved. The action has not run
     */
    <T> T write(String resource, long token, Callable<T> action) throws Exception;

    /** Only checks and remembers the token, and fails like {@link #write}. A larger token can overtake what the caller does next. */
    void admit(String resource, long token);
}
