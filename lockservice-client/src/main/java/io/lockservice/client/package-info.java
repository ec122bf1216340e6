/**
 * The entry point of the full Java client: the client and its sessions, with their options, listeners and exceptions. The recipes build on
 * these classes.
 *
 * <p>Only what users call belongs here. How calls are retried and sessions are renewed is in {@code client.engine}. Locks, elections and
 * other recipes have their own packages.
 */
@NullMarked
package io.lockservice.client;

import org.jspecify.annotations.NullMarked;
