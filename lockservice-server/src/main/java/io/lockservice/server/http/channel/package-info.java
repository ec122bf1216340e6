/**
 * Carries requests on channels: WebSockets with many requests of the HTTP API at once. {@code docs/using/channel.md}
 * describes the messages.
 *
 * <p>The handshake is a resource, {@link io.lockservice.server.http.resource.ChannelResource}. Nothing here depends on
 * what a request asks for, except that keep-alives go first.
 */
@NullMarked
package io.lockservice.server.http.channel;

import org.jspecify.annotations.NullMarked;
