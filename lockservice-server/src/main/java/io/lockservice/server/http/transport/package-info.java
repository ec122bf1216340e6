/** What an exchange needs of the HTTP connection or the channel that carries its request. */
@NullMarked
package io.lockservice.server.http.transport;

import org.jspecify.annotations.NullMarked;
