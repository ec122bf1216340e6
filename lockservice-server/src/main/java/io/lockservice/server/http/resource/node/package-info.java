/** The HTTP handlers for files, directories and transactions. */
@NullMarked
package io.lockservice.server.http.resource.node;

import org.jspecify.annotations.NullMarked;
