/**
 * Divides among the callers what they all need: {@link io.lockservice.share.FairLimiter} an amount, and {@link io.lockservice.share.FairQueue}
 * an order.
 *
 * <p>Knows who a caller is, but not what is divided. Nothing here is replicated.
 */
@NullMarked
package io.lockservice.share;

import org.jspecify.annotations.NullMarked;
