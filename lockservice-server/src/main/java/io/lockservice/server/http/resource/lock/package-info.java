/** The HTTP handlers for sessions, handles and locks. */
@NullMarked
package io.lockservice.server.http.resource.lock;

import org.jspecify.annotations.NullMarked;
