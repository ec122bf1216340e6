/**
 * The HTTP/JSON server. {@link io.lockservice.server.http.HttpApi} accepts requests, and {@code Routes} names the handler
 * for each method and path.
 *
 * <p>Requests arrive one at a time on an HTTP connection (package {@code connection}), or multiplexed on a WebSocket (package
 * {@code channel}). Either way, one request with its reply is an {@link io.lockservice.server.http.exchange.Exchange}, and a class in
 * {@code resource} handles it. This package only contains what all requests need.
 */
@NullMarked
package io.lockservice.server.http;

import org.jspecify.annotations.NullMarked;
