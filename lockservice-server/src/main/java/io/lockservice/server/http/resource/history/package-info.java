/** The HTTP handlers for earlier versions of files, history rules, and rollbacks. */
@NullMarked
package io.lockservice.server.http.resource.history;

import org.jspecify.annotations.NullMarked;
