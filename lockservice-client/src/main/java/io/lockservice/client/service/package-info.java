/**
 * Implements {@link io.lockservice.LockService} with this client's recipes. It has no lease and no retry policy of its own.
 *
 * <p>This is the only package of the client that may use the package {@code io.lockservice}.
 */
@NullMarked
package io.lockservice.client.service;

import org.jspecify.annotations.NullMarked;
