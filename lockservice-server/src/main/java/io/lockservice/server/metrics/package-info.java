/**
 * Metrics for monitoring and alerts. Values are read only when the metrics are requested, so they cost nothing in
 * between. {@code docs/reference/metrics.md} lists them all.
 *
 * <p>Only this package uses Micrometer. Other parts provide counters, or call an interface of their own that is
 * implemented here.
 */
@NullMarked
package io.lockservice.server.metrics;

import org.jspecify.annotations.NullMarked;
