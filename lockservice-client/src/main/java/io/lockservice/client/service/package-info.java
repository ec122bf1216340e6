/**
 * Implements {@link io.lockservice.LockService} with this client's recipes. It has no lease and no retry policy of its own.
 *
 * <p>This is the only package of the client that may use the package {@code io.lockservice}. The rule protects programs that were built for
 * an earlier release and do not have {@code LockService} on their class path.
 *
 * <p>Such programs never load this package. Its only caller within the client is the Stork adapter, which needs it only for a configuration
 * that earlier releases did not support.
 */
@NullMarked
package io.lockservice.client.service;

import org.jspecify.annotations.NullMarked;
