/**
 * Represents one API request with its reply, whether it came over an HTTP connection or a channel. An exchange turns the request into calls
 * of its {@link io.lockservice.server.admission.Caller}, and writes replies and problems. What only one resource needs belongs in
 * {@code resource}.
 */
@NullMarked
package io.lockservice.server.http.exchange;

import org.jspecify.annotations.NullMarked;
