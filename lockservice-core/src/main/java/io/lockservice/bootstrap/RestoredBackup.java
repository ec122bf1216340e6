package io.lockservice.bootstrap;

import io.lockservice.log.CheckpointName;

/**
 * A backup that was restored on this replica's disk. It becomes the state of a cell only when a new cell is bootstrapped from it.
 *
 * @param name of the checkpoint file; its slot grows with the time of the restore
 * @param revision of the cell that was backed up, 0 if unknown
 */
public record RestoredBackup(CheckpointName name, long revision) {}
