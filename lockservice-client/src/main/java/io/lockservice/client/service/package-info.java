/**
 * Implements {@link io.lockservice.LockService} with this client's recipes. It has no lease and no retry policy of its own.
 *
 * <p>Programs that were built for an earlier release lack the jar of that interface. So no other package may use the package
 * {@code io.lockservice}. Only Stork's adapter calls this package, and only in a configuration that earlier releases did not allow.
 */
@NullMarked
package io.lockservice.client.service;

import org.jspecify.annotations.NullMarked;
