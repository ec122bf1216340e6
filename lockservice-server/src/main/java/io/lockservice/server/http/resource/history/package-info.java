/** The earlier versions of files, the rules for keeping them, and rollbacks. */
@NullMarked
package io.lockservice.server.http.resource.history;

import org.jspecify.annotations.NullMarked;
