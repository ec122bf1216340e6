package io.lockservice;

/** A listener's subscription to the changes of a file or a service. Thread-safe. */
public interface Subscription extends AutoCloseable {
    /** Stops calling the listener. This method does not wait for a running call, so the listener itself may call it. */
    @Override
    void close();
}
