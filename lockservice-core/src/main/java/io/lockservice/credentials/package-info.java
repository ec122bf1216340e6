/**
 * How the server and the client understand their files of certificates, keys and tokens, and when a changed file counts. The callers
 * read the files and look at the clock.
 *
 * <p>Not for programs. The replica does not use this package, and it uses only {@code text}.
 */
@NullMarked
package io.lockservice.credentials;

import org.jspecify.annotations.NullMarked;
