/**
 * Parses the files of certificates, keys and tokens for the server and the client, and decides when a changed file takes effect. The
 * package does no I/O: callers pass in the file contents and the current time.
 *
 * <p>This package is internal, not an API for applications. It depends only on the package {@code text}, and the replica code in this
 * module does not use it.
 */
@NullMarked
package io.lockservice.credentials;

import org.jspecify.annotations.NullMarked;
