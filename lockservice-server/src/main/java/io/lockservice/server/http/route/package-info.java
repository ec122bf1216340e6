/** Finds the route of a request: with Vert.x Web for plain HTTP, and with its own lookup for a WebSocket channel. */
@NullMarked
package io.lockservice.server.http.route;

import org.jspecify.annotations.NullMarked;
