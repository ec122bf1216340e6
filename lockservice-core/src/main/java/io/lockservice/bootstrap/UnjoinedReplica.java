package io.lockservice.bootstrap;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A replica that knows no cell.
 *
 * @param id the replica
 * @param incarnation of its data
 * @param revision of the backup that was restored on it, 0 if there is none
 * @param slot after which a cell bootstrapped from that backup continues, 0 if there is no backup
 */
record UnjoinedReplica(int id, long incarnation, long revision, long slot) {
    /**
     * Orders the bootstrapper first: the replica with the newest backup. If the same backup was restored on several
     * replicas, the last restore wins, because it has the highest numbers.
     */
    private static final Comparator<UnjoinedReplica> ORDER = Comparator.comparingLong(UnjoinedReplica::revision)
            .thenComparingLong(UnjoinedReplica::slot)
            .reversed()
            .thenComparingInt(UnjoinedReplica::id);

    static UnjoinedReplica of(int id, long incarnation, @Nullable RestoredBackup backup) {
        return backup == null
                ? new UnjoinedReplica(id, incarnation, 0, 0)
                : new UnjoinedReplica(
                        id, incarnation, backup.revision(), backup.name().slot());
    }

    boolean isBefore(UnjoinedReplica other) {
        return ORDER.compare(this, other) < 0;
    }
}
