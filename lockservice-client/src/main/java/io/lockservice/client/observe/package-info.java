/**
 * Calls the program's listeners, and the observers that follow a client for metrics and tracing.
 *
 * <p>Each call of a listener goes through this package, which logs exceptions. The observer for Micrometer is in {@code client.metrics}.
 */
@NullMarked
package io.lockservice.client.observe;

import org.jspecify.annotations.NullMarked;
