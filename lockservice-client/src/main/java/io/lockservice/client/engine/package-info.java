/**
 * The client's internals, which find a replica that answers, retry calls without executing them twice, and renew sessions. They also track
 * each session's own writes, and let recipes wait and retry.
 *
 * <p>What users call belongs in {@code client}, and what sends a single request in {@code client.transport}. Not for programs: this package
 * may change in every version.
 */
@NullMarked
package io.lockservice.client.engine;

import org.jspecify.annotations.NullMarked;
