package io.lockservice;

/** The calls of a listener, for a file or a service. Thread-safe. */
public interface Subscription extends AutoCloseable {
    /** Ends the calls. It does not wait for one that has begun, so the listener may call it too. */
    @Override
    void close();
}
