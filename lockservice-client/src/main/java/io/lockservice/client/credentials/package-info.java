/**
 * The CAs that a client trusts, and its credentials: certificates and tokens, from files that are read again when they change.
 *
 * <p>Not for programs: this package may change in every version.
 */
@NullMarked
package io.lockservice.client.credentials;

import org.jspecify.annotations.NullMarked;
