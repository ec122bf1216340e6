/**
 * Serves the files of the console, a web page for operators. The page itself uses only the public API.
 *
 * <p>Nothing that reads or changes the cell belongs here. If the page needs more, add a resource to {@code http.resource}.
 */
@NullMarked
package io.lockservice.server.http.console;

import org.jspecify.annotations.NullMarked;
