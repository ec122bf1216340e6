/**
 * Implements {@link io.lockservice.LockService} with this client's recipes. It has no lease and no retry policy of its own.
 *
 * <p>No other package of the client may use the package {@code io.lockservice}. Programs built for an earlier release do not have
 * {@code LockService} on their class path, and would break if the client tried to load it. Those programs never reach this package: within
 * the client, only the Stork adapter calls it, and only in a configuration that they cannot have.
 */
@NullMarked
package io.lockservice.client.service;

import org.jspecify.annotations.NullMarked;
