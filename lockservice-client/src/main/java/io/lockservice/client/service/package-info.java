/**
 * Implements {@link io.lockservice.LockService} with this client's recipes. It has no lease and no retry policy of its own.
 *
 * <p>Programs that were built for an earlier release do not have that interface on their class path, and must keep working. So no other
 * package of the client may use the package {@code io.lockservice}. Only the Stork adapter calls this package, and only in a configuration
 * that those programs cannot have.
 */
@NullMarked
package io.lockservice.client.service;

import org.jspecify.annotations.NullMarked;
