/**
 * Authenticates callers, checks the rights of operators and the owners of sessions, limits request rates and watches, and
 * writes the audit log.
 *
 * <p>The replicated state checks ACLs. Reading a token from an HTTP header belongs to {@code server.http}.
 */
@NullMarked
package io.lockservice.server.security;

import org.jspecify.annotations.NullMarked;
