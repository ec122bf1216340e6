/**
 * Authenticates callers, checks the rights of operators and the owners of sessions, and
 * writes the audit log.
 *
 * <p>{@code server.admission} applies these to each request, and the replicated state checks ACLs. Reading a token from an HTTP header belongs to {@code server.http}.
 */
@NullMarked
package io.lockservice.server.security;

import org.jspecify.annotations.NullMarked;
