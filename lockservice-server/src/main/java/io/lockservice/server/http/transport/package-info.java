/** The interface that hides from handlers whether a request came over an HTTP connection or a channel. */
@NullMarked
package io.lockservice.server.http.transport;

import org.jspecify.annotations.NullMarked;
