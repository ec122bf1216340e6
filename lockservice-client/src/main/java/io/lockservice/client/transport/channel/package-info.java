/**
 * Sends requests over channels. A channel is one WebSocket to a replica, which carries many requests at once. Confined to the
 * client's loop.
 *
 * <p>Retries, sessions and locks do not belong here. This package is internal, and may change in any release.
 */
@NullMarked
package io.lockservice.client.transport.channel;

import org.jspecify.annotations.NullMarked;
