package io.lockservice.server.driver;

import java.util.Locale;

/**
 * How far a requested checkpoint is.
 *
 * @param step what the replica does now
 * @param percent how much of that step is done, 0 to 99. An estimate
 */
public record CheckpointProgress(Step step, int percent) {
    private static final int ALL = 100;

    /** The steps, in their order. */
    public enum Step {
        /** The replica has not applied the requested revision yet. */
        CATCHING_UP,
        /** The replica finishes an earlier checkpoint, which lacks that revision. */
        QUEUED,
        /** The replica gathers references to its nodes. */
        GATHERING,
        /** The replica writes the file. */
        WRITING,
        /** The replica reads the file back. */
        VERIFYING;

        /** The name in the API and in the log. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** {@code total} is an estimate, so {@code done} may be larger. */
    static CheckpointProgress of(Step step, long done, long total) {
        return new CheckpointProgress(step, (int) Math.min(ALL - 1, (double) done * ALL / Math.max(1, total)));
    }
}
