/**
 * Runs the health checks of registered service instances. The leader runs the checks, and writes only changes of status to the log.
 *
 * <p>All of this runs on an event loop of its own, so that slow instances never delay the replica.
 */
@NullMarked
package io.lockservice.server.checks;

import org.jspecify.annotations.NullMarked;
