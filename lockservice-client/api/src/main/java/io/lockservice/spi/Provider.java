package io.lockservice.spi;

import io.lockservice.LockService;
import java.util.Map;

/** A client that implements {@link LockService}. {@link java.util.ServiceLoader} finds it. */
public interface Provider {
    /**
     * Creates a client with what the program has set in its builder.
     *
     * @throws IllegalArgumentException if a setting cannot be used
     */
    LockService connect(Map<Setting, String> settings);
}
