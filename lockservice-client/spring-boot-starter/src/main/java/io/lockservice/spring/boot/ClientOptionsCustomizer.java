package io.lockservice.spring.boot;

import io.lockservice.client.ClientOptions;

/**
 * Changes how the client connects, for options that no property can express, such as a token from code. Every bean of this type is called
 * before the client is created.
 *
 * <p>If you use {@code spring.config.import}, the starter reads the initial settings from the cell before any bean exists. That read
 * therefore uses only the customizers listed in {@code META-INF/spring.factories}.
 */
@FunctionalInterface
public interface ClientOptionsCustomizer {
    /** Changes {@code options}, to which the application's {@code lockservice} properties have already been applied. */
    void customize(ClientOptions options);
}
