package io.lockservice.spi;

import io.lockservice.Fence;
import io.lockservice.LockService;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** A factory for {@link LockService} clients. Implementations are found with {@link java.util.ServiceLoader}. */
public interface Provider {
    /**
     * Creates a client with the settings from a {@link LockService.Builder}.
     *
     * @throws IllegalArgumentException if a setting cannot be used
     */
    LockService connect(Map<Setting, String> settings);

    /** See {@link Fence#inMemory}. */
    Fence fence();

    /** See {@link Fence#inFile}. */
    Fence fence(Path file) throws IOException;
}
