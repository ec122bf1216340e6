/**
 * How messages share the connection to one peer, which may be slow: which goes first, which is cut into pieces, and which copy is
 * dropped. The server's bus and the simulator use these classes.
 */
@NullMarked
package io.lockservice.replica.line;

import org.jspecify.annotations.NullMarked;
