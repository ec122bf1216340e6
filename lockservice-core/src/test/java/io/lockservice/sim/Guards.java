package io.lockservice.sim;

import io.lockservice.wire.Version;
import java.util.List;
import java.util.SplittableRandom;

/**
 * What a run has besides faults: earlier versions, small quotas and heaps, and callers with identities.
 *
 * @param firstVersion the version that all replicas run at first
 * @param smallQuotas whether some replicas allow so little content that they refuse writes
 * @param smallHeaps whether the heaps are so small that the cell drops events and refuses writes
 * @param owners the number of clients that depend on the features of later versions, and on who they are
 */
record Guards(int firstVersion, boolean smallQuotas, boolean smallHeaps, int owners) {
    /** The last release that wrote no level. */
    static final int BEFORE_LEVELS = 6;

    /** For seeds that were recorded with that release, and keep their runs. */
    static final Guards NONE = new Guards(BEFORE_LEVELS, false, false, 0);

    /** Half of the cells begin with one of {@code releases}. */
    static Guards draw(SplittableRandom random, List<Integer> releases) {
        int release = random.nextInt(2 * releases.size());
        return new Guards(
                release < releases.size() ? releases.get(release) : Version.CURRENT,
                random.nextInt(3) == 0,
                random.nextInt(5) == 0,
                random.nextInt(3));
    }

    /** The same guards for a cell that begins with the current version. */
    Guards upgraded() {
        return new Guards(Version.CURRENT, smallQuotas, smallHeaps, owners);
    }

    /** The content that one replica allows in the cell. The clients' files have about 100 bytes together. */
    long contentBytes(SplittableRandom random) {
        return smallQuotas && random.nextBoolean() ? 20 + random.nextInt(100) : 1 << 30;
    }
}
