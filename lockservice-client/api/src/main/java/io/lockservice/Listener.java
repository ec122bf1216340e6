package io.lockservice;

/**
 * Gets the current state of a file or a service. It may block, and call the client.
 *
 * @param <T> the state
 */
@FunctionalInterface
public interface Listener<T> {
    /**
     * Called with the initial content or list of instances, and again after each change.
     *
     * @throws Exception if the listener fails. The client logs the exception, and calls the listener again at the next change
     */
    void changed(T state) throws Exception;
}
