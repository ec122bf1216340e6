/**
 * Loads a client's trusted CAs, certificate and token from files, and reloads them when the files change.
 *
 * <p>This package is internal, and may change in any release.
 */
@NullMarked
package io.lockservice.client.credentials;

import org.jspecify.annotations.NullMarked;
