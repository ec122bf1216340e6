package io.lockservice.spring.boot;

import io.lockservice.client.ClientOptions;

/**
 * Changes how the client connects, for options that no property can express, such as a token from code. Every bean of this type is called
 * before the client is created.
 *
 * <p>With {@code spring.config.import}, the starter first reads the cell before any bean exists. That read uses only the customizers that
 * {@code META-INF/spring.factories} lists.
 */
@FunctionalInterface
public interface ClientOptionsCustomizer {
    /** Changes {@code options}, which contain what the properties say. */
    void customize(ClientOptions options);
}
