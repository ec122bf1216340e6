/** Finds the route of a request: by Vert.x Web for HTTP, and directly in the table for channels. */
@NullMarked
package io.lockservice.server.http.route;

import org.jspecify.annotations.NullMarked;
