/**
 * Backups of the cell: the leader writes them by schedule, {@code backup} computes one from the data of a stopped replica,
 * and {@code restore} creates a new cell from one.
 *
 * <p>The format of a backup is that of a checkpoint, see {@link io.lockservice.server.storage.checkpoint}.
 */
@NullMarked
package io.lockservice.server.backup;

import org.jspecify.annotations.NullMarked;
