/** The HTTP handlers for the service registry, including its formats for Prometheus and Traefik. */
@NullMarked
package io.lockservice.server.http.resource.service;

import org.jspecify.annotations.NullMarked;
