/**
 * Shares limited resources fairly among callers. {@link io.lockservice.share.FairLimiter} divides an amount, and
 * {@link io.lockservice.share.FairQueue} decides whose turn is next.
 *
 * <p>This package identifies callers, but does not know what the resources are. Nothing here is replicated.
 */
@NullMarked
package io.lockservice.share;

import org.jspecify.annotations.NullMarked;
