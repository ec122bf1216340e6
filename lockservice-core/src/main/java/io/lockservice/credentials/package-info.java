/**
 * Parses the files of certificates, keys and tokens for the server and the client, and decides when a changed file takes effect. The
 * callers read the files and the clock.
 *
 * <p>Not for programs. The replica does not use this package, and it uses only {@code text}.
 */
@NullMarked
package io.lockservice.credentials;

import org.jspecify.annotations.NullMarked;
