/** The HTTP handlers for health probes, metrics and the use of quotas. */
@NullMarked
package io.lockservice.server.http.resource.monitoring;

import org.jspecify.annotations.NullMarked;
