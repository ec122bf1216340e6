/**
 * The requests of clients and the replies of the cell, as programs see them.
 *
 * <p>This package contains only value types, and the rules that every caller needs for names, modes, sequencers and problem codes. The
 * package {@code cell} executes the requests, and the server handles JSON.
 */
@NullMarked
package io.lockservice.api;

import org.jspecify.annotations.NullMarked;
