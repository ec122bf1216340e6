package io.lockservice;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/**
 * Protects a resource against writes from former lock holders. A fence stores the largest {@linkplain Hold#token fencing token} that it has
 * seen for each resource name, and rejects smaller tokens. It does not need a connection to the cell. Each name uses memory, so do not let
 * callers choose the names. A fence is thread-safe.
 */
public interface Fence extends Closeable {
    /** Creates a fence that keeps its tokens in memory. Use it only for data that is also lost on a restart. */
    static Fence inMemory() {
        return Providers.find().fence();
    }

    /**
     * Opens a fence that persists each new token in the given file, with one fsync. Keep the file for as long as you keep the data.
     *
     * @throws IOException if the file is corrupt, or if another fence has it open
     */
    static Fence inFile(Path file) throws IOException {
        return Providers.find().fence(file);
    }

    /**
     * Runs {@code action}, and does not admit a larger token for {@code resource} until the action has finished. Actions with the same
     * token can run concurrently.
     *
     * @throws LockLostException if the fence has seen a larger token. The action was not run
     * @throws UncheckedIOException if the token could not be persisted. The action was not run
     */
    <T> T write(String resource, long token, Callable<T> action) throws Exception;

    /**
     * Checks and stores the token without running an action, and throws the same exceptions as {@link #write}. After this method returns, a
     * caller with a larger token can overtake whatever you do next.
     */
    void admit(String resource, long token);
}
