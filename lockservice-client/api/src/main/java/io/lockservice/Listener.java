package io.lockservice;

/**
 * Gets the current state of a file or a service. It may block, and call the client.
 *
 * @param <T> the state
 */
@FunctionalInterface
public interface Listener<T> {
    /**
     * Takes the first state, or a changed one.
     *
     * @throws Exception is logged. The next call comes with the next change
     */
    void changed(T state) throws Exception;
}
