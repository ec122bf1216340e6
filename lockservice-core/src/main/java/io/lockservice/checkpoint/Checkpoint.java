package io.lockservice.checkpoint;

import io.lockservice.cell.snapshot.StateSnapshot;
import io.lockservice.log.Configuration;

/**
 * The state of a replica after one slot, to be written to a file. The replica then no longer needs the log up to that
 * slot. Another thread may read it while the replica keeps running ("Paxos Made Live", section 5.5).
 *
 * @param slot the last slot that the checkpoint covers
 * @param configuration for the slots after {@code slot}
 * @param state after {@code slot} was applied
 */
public record Checkpoint(long slot, Configuration configuration, StateSnapshot state) {}
