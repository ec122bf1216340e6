/**
 * TLS with the certificates of a replica, for the HTTP port and for the connections between replicas: decides who may
 * connect, and loads renewed certificates without a restart.
 *
 * <p>What a caller may do after it has connected is decided in {@code server.security}.
 */
@NullMarked
package io.lockservice.server.tls;

import org.jspecify.annotations.NullMarked;
