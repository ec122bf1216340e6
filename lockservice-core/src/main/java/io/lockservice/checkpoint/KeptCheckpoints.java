package io.lockservice.checkpoint;

/**
 * Which checkpoints stay once a new one is complete: the {@code count} newest, after the early one at {@code replacedSlot} has gone.
 *
 * @param replacedSlot 0 if there is no early one, see {@link CheckpointPolicy}
 */
public record KeptCheckpoints(long replacedSlot, int count) {
    /** The older one is needed if the newest turns out to be damaged. */
    public static final KeptCheckpoints TWO = new KeptCheckpoints(0, 2);
}
