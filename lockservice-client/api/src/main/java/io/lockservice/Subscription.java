package io.lockservice;

/** A listener's subscription to the changes of a file or a service. Thread-safe. */
public interface Subscription extends AutoCloseable {
    /**
     * Stops calling the listener. This method does not wait for a running listener to return, so a listener may close its own subscription.
     */
    @Override
    void close();
}
