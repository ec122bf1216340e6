/**
 * Implements {@link io.lockservice.LockService} with this client's recipes. It has no lease and no retry policy of its own.
 *
 * <p>Older programs run without the jar of that interface. So no other package may use {@code io.lockservice}, and only Stork's adapter
 * uses this package, in a configuration that older programs cannot have.
 */
@NullMarked
package io.lockservice.client.service;

import org.jspecify.annotations.NullMarked;
