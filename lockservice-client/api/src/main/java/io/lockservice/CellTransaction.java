package io.lockservice;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * An atomic change of several files, made of at most 128 conditions and steps in total. If all conditions hold, the cell executes all steps
 * at once, in their order. If a step fails, none of the steps takes effect. Nothing is sent before {@link #commit}. The methods that add a
 * condition or a step modify this transaction and return it. Not thread-safe.
 */
public interface CellTransaction {
    /** Adds the condition that the file still has this {@linkplain CellFile#version version}. */
    CellTransaction ifVersion(String name, String version);

    /** Adds the condition that no file or directory has this name. A lock on the name does not count. */
    CellTransaction ifMissing(String name);

    /**
     * Adds the condition that this lock is held.
     *
     * @throws IllegalArgumentException if another hold fences this transaction already
     */
    CellTransaction fencedBy(Hold hold);

    /** Reads a file, which must exist. */
    CellTransaction read(String name);

    /** Creates a file or replaces its content. Also creates missing directories above it, if the cell runs version 10 or later. */
    CellTransaction write(String name, byte[] content);

    /** Same as {@link #write(String, byte[])}, but writes a string, encoded as UTF-8. */
    default CellTransaction write(String name, String text) {
        return write(name, text.getBytes(UTF_8));
    }

    /** Deletes a file or an empty directory, which must exist. */
    CellTransaction delete(String name);

    /**
     * Executes the transaction.
     *
     * <p>If this method throws {@link UnknownOutcomeException}, call it again within 9 minutes. If the cell has already executed the
     * transaction, it returns the original result; otherwise it executes the transaction now.
     *
     * @return the files that the steps have read or written, by the names that you gave
     * @throws VersionMismatchException if a condition on a file does not hold
     * @throws LockLostException if the lock of {@link #fencedBy} is not held
     */
    Map<String, CellFile> commit() throws InterruptedException;

    /** Same as {@link #commit}, with a future like those of {@link AsyncLockService}. */
    CompletableFuture<Map<String, CellFile>> commitAsync();
}
