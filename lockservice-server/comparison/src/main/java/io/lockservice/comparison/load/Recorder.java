package io.lockservice.comparison.load;

import org.jspecify.annotations.Nullable;

/** Receives the result of each operation of a {@link Crew}, on any thread. */
public interface Recorder {
    /**
     * An operation is over.
     *
     * @param client the index of the client in the crew
     * @param beginNanos when it began, by {@link System#nanoTime}
     * @param failure null if it succeeded
     */
    void ended(int client, long beginNanos, long endNanos, @Nullable Throwable failure);
}
