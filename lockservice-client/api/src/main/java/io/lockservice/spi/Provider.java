package io.lockservice.spi;

import io.lockservice.LockService;
import java.util.Map;

/** A factory for {@link LockService} clients. Implementations are found with {@link java.util.ServiceLoader}. */
public interface Provider {
    /**
     * Creates a client with the settings from a {@link LockService.Builder}.
     *
     * @throws IllegalArgumentException if a setting cannot be used
     */
    LockService connect(Map<Setting, String> settings);
}
