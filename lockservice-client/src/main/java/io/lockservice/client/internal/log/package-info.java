/** Writes the client's log messages. Not for programs. */
@NullMarked
package io.lockservice.client.internal.log;

import org.jspecify.annotations.NullMarked;
