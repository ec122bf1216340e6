package io.lockservice.spring.boot;

import io.lockservice.client.ClientOptions;

/**
 * Changes how the client connects, for options that no property can express, such as a token from code. Every bean of this type
 * is called before the client is created. Imported settings are first read before there are beans, so that read uses only the
 * customizers that {@code META-INF/spring.factories} lists.
 */
@FunctionalInterface
public interface ClientOptionsCustomizer {
    /** Changes {@code options}, which contain what the properties say. */
    void customize(ClientOptions options);
}
