/** Writes the client's log messages. This package is internal. */
@NullMarked
package io.lockservice.client.internal.log;

import org.jspecify.annotations.NullMarked;
