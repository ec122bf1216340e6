/**
 * The handlers of routes, with one package for each topic. A handler reads the request, asks the replica, and writes the reply. It
 * knows neither its path nor how the request arrived.
 */
@NullMarked
package io.lockservice.server.http.resource;

import org.jspecify.annotations.NullMarked;
