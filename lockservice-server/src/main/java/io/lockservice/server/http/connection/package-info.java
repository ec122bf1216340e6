/**
 * Carries requests on HTTP connections, one after the other. Limits the number of connections, as well as the size, transfer time and
 * memory use of bodies.
 *
 * <p>Nothing here depends on what a request asks for.
 */
@NullMarked
package io.lockservice.server.http.connection;

import org.jspecify.annotations.NullMarked;
