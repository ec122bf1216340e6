/** Handles the signals of a process, for the server and {@code lockctl}. No other package of the core uses this one. */
@NullMarked
package io.lockservice.signal;

import org.jspecify.annotations.NullMarked;
