package io.lockservice;

/** An instance that the client keeps registered. Thread-safe. */
public interface Registration extends AutoCloseable {
    /** Deregisters the instance. Waits up to 10 s for the cell, but not on an event loop. A second call does nothing. */
    @Override
    void close();
}
