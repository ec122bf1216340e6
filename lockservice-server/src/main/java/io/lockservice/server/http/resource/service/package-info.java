/** The service registry, and its formats for Prometheus and Traefik. */
@NullMarked
package io.lockservice.server.http.resource.service;

import org.jspecify.annotations.NullMarked;
