/**
 * The decisions of a start: which data a replica uses, and what becomes of data that are damaged, differ, are put back or
 * restored. {@code docs/changing/formats.md} lists them. A process may die at any step, and the next one continues from there.
 *
 * <p>A start takes them in this order: {@link io.lockservice.server.recovery.Recovery} opens the directory, {@link
 * io.lockservice.server.recovery.MajorityStateFetch} replaces a state that differs, and {@link
 * io.lockservice.server.recovery.RecoveredData} chooses what the replica reads.
 */
@NullMarked
package io.lockservice.server.recovery;

import org.jspecify.annotations.NullMarked;
