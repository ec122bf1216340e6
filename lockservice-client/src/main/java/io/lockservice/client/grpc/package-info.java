/**
 * Lets gRPC channels call services by name. Needs {@code io.grpc:grpc-api}.
 *
 * <p>Only code that needs gRPC belongs here; the registry itself is in {@code client.registry}.
 */
@NullMarked
package io.lockservice.client.grpc;

import org.jspecify.annotations.NullMarked;
