/**
 * Parses the files of certificates, keys and tokens for the server and the client, and decides when a changed file takes effect. The
 * callers read the files and the clock.
 *
 * <p>This package is internal, not an API for applications. It depends only on the package {@code text}, and the core's replica does not
 * use it.
 */
@NullMarked
package io.lockservice.credentials;

import org.jspecify.annotations.NullMarked;
