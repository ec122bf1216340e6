/**
 * Decides which data a starting replica uses, and handles data that is damaged, has diverged, or was put back or restored.
 * {@code docs/changing/formats.md} lists the decisions. If the process dies at any step, recovery resumes from that step on the next start.
 *
 * <p>A start has these steps: {@link io.lockservice.server.recovery.Recovery} opens the directory,
 * {@link io.lockservice.server.recovery.MajorityStateFetch} replaces data that differs from the majority's, and
 * {@link io.lockservice.server.recovery.RecoveredData} chooses what the replica reads.
 */
@NullMarked
package io.lockservice.server.recovery;

import org.jspecify.annotations.NullMarked;
