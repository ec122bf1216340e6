package io.lockservice.cell.command;

import io.lockservice.wire.Feature;

/**
 * Which features a cell uses. Both numbers are versions, and only rise.
 *
 * <p>Versions before {@link Feature#LEVELS} skipped the level in the log, and left it out of their checkpoints. So it is not a part of the
 * digest, and applying a command may depend on it only through {@code State.has}.
 *
 * @param reached the version that every member was known to run
 * @param oldest the oldest version that a member may still run. It rises when an upgrade is finished. In old logs, it also
 *     rises with the first command that earlier versions cannot read
 */
public record ClusterVersion(int reached, int oldest) {
    /** The level of a state in whose log no leader has recorded one. */
    public static final ClusterVersion NONE = new ClusterVersion(0, 0);

    /** The level of a cell that uses all features of {@code version}. */
    public static ClusterVersion of(int version) {
        return new ClusterVersion(version, version);
    }

    /** Whether a leader has recorded this level. */
    public boolean isRecorded() {
        return reached > 0;
    }

    /** Whether the cell uses {@code feature}. */
    public boolean has(Feature feature) {
        return feature.isKnownTo(oldest);
    }

    /** The lowest level that is below neither this one nor {@code other}. */
    public ClusterVersion atLeast(ClusterVersion other) {
        return new ClusterVersion(Math.max(reached, other.reached), Math.max(oldest, other.oldest));
    }

    /** The level once the log has a command with these rules. */
    public ClusterVersion after(int rules) {
        int needed = Feature.versionThatReads(rules);
        return needed > oldest && isRecorded() ? atLeast(of(needed)) : this;
    }
}
