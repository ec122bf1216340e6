package io.lockservice;

/** An instance that the client keeps registered. Thread-safe. */
public interface Registration extends AutoCloseable {
    /**
     * Deregisters the instance, and waits up to 10 s for the cell to confirm. On an event loop, the deregistration starts but this method
     * does not wait. A second call does nothing.
     */
    @Override
    void close();
}
