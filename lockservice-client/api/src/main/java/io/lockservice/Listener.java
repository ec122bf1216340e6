package io.lockservice;

/**
 * A callback that receives the state of a watched file or service. A listener may block, and it may call the client.
 *
 * @param <T> the type of the state
 */
@FunctionalInterface
public interface Listener<T> {
    /**
     * Called with the initial content or list of instances, and again after each change.
     *
     * @throws Exception if the listener fails. The client logs the exception, and calls the listener again after the next change
     */
    void changed(T state) throws Exception;
}
