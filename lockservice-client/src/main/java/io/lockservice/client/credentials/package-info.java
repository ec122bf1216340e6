/**
 * Loads a client's trusted CAs, certificate and token from files, and reloads them when the files change.
 *
 * <p>Not for programs: this package may change in every version.
 */
@NullMarked
package io.lockservice.client.credentials;

import org.jspecify.annotations.NullMarked;
