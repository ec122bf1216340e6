package io.lockservice.bootstrap;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A replica that knows no cell.
 *
 * @param id the replica
 * @param incarnation of its data
 * @param revision of the backup that was restored on it, 0 if there is none
 * @param slot after which a cell founded from that backup continues, 0 if there is no backup
 */
record Newcomer(int id, long incarnation, long revision, long slot) {
    /**
     * Orders the founder first: the replica with the newest backup. If the same backup was restored on several
     * replicas, the last restore wins, because it has the highest numbers.
     */
    private static final Comparator<Newcomer> ORDER = Comparator.comparingLong(Newcomer::revision)
            .thenComparingLong(Newcomer::slot)
            .reversed()
            .thenComparingInt(Newcomer::id);

    static Newcomer of(int id, long incarnation, @Nullable Backup backup) {
        return backup == null
                ? new Newcomer(id, incarnation, 0, 0)
                : new Newcomer(id, incarnation, backup.revision(), backup.name().slot());
    }

    boolean isBefore(Newcomer other) {
        return ORDER.compare(this, other) < 0;
    }
}
