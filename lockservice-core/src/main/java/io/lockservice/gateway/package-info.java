/**
 * Forwards the calls of a replica's own clients to the current leader and returns the answers.
 *
 * <p>This package tracks unanswered calls, retries them and times them out. What a call does is implemented elsewhere.
 */
@NullMarked
package io.lockservice.gateway;

import org.jspecify.annotations.NullMarked;
