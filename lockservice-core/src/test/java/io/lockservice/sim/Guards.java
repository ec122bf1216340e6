package io.lockservice.sim;

import io.lockservice.wire.Version;
import java.util.SplittableRandom;

/**
 * What a run has besides faults: earlier versions, small quotas and heaps, and callers with identities.
 *
 * @param start the version that all replicas run at first
 * @param smallQuotas whether some replicas allow so little content that they refuse writes
 * @param smallHeaps whether the heaps are so small that the cell drops events and refuses writes
 * @param owners the number of clients that depend on who they are
 */
record Guards(Start start, boolean smallQuotas, boolean smallHeaps, int owners) {
    static final Guards NONE = new Guards(Start.CURRENT, false, false, 0);

    /** How a cell begins. A replica stands in for an earlier version by applying commands as that version did. */
    enum Start {
        /** A cell without strict ACLs, whose replicas the current version refuses as peers. */
        OLD_DATA(6, Version.OLDEST_PEER),

        /** A cell whose replicas are one version too old to be peers. */
        OUTDATED(Version.OLDEST_PEER - 1, Version.OLDEST_PEER),

        /** A rolling upgrade: the current version accepts the version before it, until an operator finishes the upgrade. */
        ROLLING(Version.CURRENT - 1, Version.CURRENT - 1),

        CURRENT(Version.CURRENT, Version.OLDEST_PEER);

        final int version;

        /** The oldest peer that a replica of the current version accepts. */
        final int oldestPeer;

        Start(int version, int oldestPeer) {
            this.version = version;
            this.oldestPeer = oldestPeer;
        }
    }

    /** Half of the cells begin with an earlier version. */
    static Guards draw(SplittableRandom random) {
        Start[] starts = Start.values();
        int drawn = random.nextInt(2 * (starts.length - 1));
        return new Guards(
                starts[Math.min(drawn, starts.length - 1)],
                random.nextInt(3) == 0,
                random.nextInt(5) == 0,
                random.nextInt(3));
    }

    /** The same guards for a cell that begins with the current version. */
    Guards upgraded() {
        return new Guards(Start.CURRENT, smallQuotas, smallHeaps, owners);
    }

    /** The content that one replica allows in the cell. The clients' files have about 100 bytes together. */
    long contentBytes(SplittableRandom random) {
        return smallQuotas && random.nextBoolean() ? 20 + random.nextInt(100) : 1 << 30;
    }
}
