/**
 * Decides which data a starting replica uses, and handles data that is damaged, has diverged, or was put back or restored. Data is "put
 * back" from quarantine, and "restored" from a backup. {@code docs/changing/formats.md} lists the decisions.
 *
 * <p>A start has the following steps. If the process dies during one of them, the next start resumes from that step.
 *
 * <ol>
 *   <li>{@link io.lockservice.server.recovery.Recovery} opens the directory.
 *   <li>{@link io.lockservice.server.recovery.MajorityStateFetch} replaces data that differs from the majority's.
 *   <li>{@link io.lockservice.server.recovery.RecoveredData} chooses what the replica reads.
 * </ol>
 */
@NullMarked
package io.lockservice.server.recovery;

import org.jspecify.annotations.NullMarked;
