/** The HTTP handlers that deliver the cell's events, as long polls and as streams. */
@NullMarked
package io.lockservice.server.http.resource.event;

import org.jspecify.annotations.NullMarked;
