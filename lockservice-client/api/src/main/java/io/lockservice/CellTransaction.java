package io.lockservice;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * An atomic change to several files, consisting of at most 128 conditions and steps in total. If all conditions are met, the cell executes
 * all steps atomically and in order. If a step fails, none of the steps takes effect. Nothing is sent until you call {@link #commit}. The
 * methods that add a condition or a step modify this transaction and return it. A transaction is not thread-safe.
 */
public interface CellTransaction {
    /** Adds the condition that the file still has this {@linkplain CellFile#version version}. */
    CellTransaction ifVersion(String name, String version);

    /** Adds the condition that no file or directory with this name exists. A name that is only locked counts as missing. */
    CellTransaction ifMissing(String name);

    /**
     * Adds the condition that the given lock is still held.
     *
     * @throws IllegalArgumentException if this transaction is already fenced by a different hold
     */
    CellTransaction fencedBy(Hold hold);

    /** Adds a step that reads a file. The file must exist. */
    CellTransaction read(String name);

    /**
     * Adds a step that creates a file or replaces its content. The step also creates missing parent
     * directories.
     */
    CellTransaction write(String name, byte[] content);

    /** Same as {@link #write(String, byte[])}, but writes a string, encoded as UTF-8. */
    default CellTransaction write(String name, String text) {
        return write(name, text.getBytes(UTF_8));
    }

    /** Adds a step that deletes a file or an empty directory, which must exist. */
    CellTransaction delete(String name);

    /**
     * Executes the transaction.
     *
     * <p>If this method throws {@link UnknownOutcomeException}, call it again within 9 minutes. If the cell has already executed the
     * transaction, it returns the original result. Otherwise it executes the transaction now.
     *
     * @return the files that the steps read or wrote, keyed by the names that you specified
     * @throws VersionMismatchException if a condition on a file is not met
     * @throws LockLostException if the lock that you passed to {@link #fencedBy} is no longer held
     */
    Map<String, CellFile> commit() throws InterruptedException;

    /** Same as {@link #commit}, but returns a future that behaves like the futures of {@link AsyncLockService}. */
    CompletableFuture<Map<String, CellFile>> commitAsync();
}
