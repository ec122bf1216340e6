/**
 * Schedules the messages on a possibly slow connection to one peer: orders them, splits large ones, and drops duplicates. The server's bus
 * and the simulator use these classes.
 */
@NullMarked
package io.lockservice.replica.line;

import org.jspecify.annotations.NullMarked;
