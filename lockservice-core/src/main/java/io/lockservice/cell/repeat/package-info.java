/**
 * Remembers the outcomes of calls by request id and by idempotency key, so that each call is executed once.
 *
 * <p>Part of the replicated state. Sending a call again is the task of {@code gateway}.
 */
@NullMarked
package io.lockservice.cell.repeat;

import org.jspecify.annotations.NullMarked;
