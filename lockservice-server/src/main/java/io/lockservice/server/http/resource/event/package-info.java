/** The events of the cell, as long polls and as streams. */
@NullMarked
package io.lockservice.server.http.resource.event;

import org.jspecify.annotations.NullMarked;
