package io.lockservice.comparison.language;

import io.lockservice.comparison.result.Subject;
import java.util.List;

/**
 * What a load generator does for a subject.
 *
 * @param workload the name of the operation in the generator's input
 * @param bytes the size of the values
 */
record Load(Subject subject, String workload, int bytes) {
    private static final int SMALL = 100;
    private static final int LARGE = 200_000;

    /** The large writes come last, because they leave the servers work that would slow down the next load. */
    static final List<Load> ALL = List.of(
            new Load(Subject.READS_ALONE, "read", SMALL),
            new Load(Subject.READS, "read", SMALL),
            new Load(Subject.LARGE_READS_ALONE, "read", LARGE),
            new Load(Subject.LARGE_READS, "read", LARGE),
            new Load(Subject.LOOKUPS_ALONE, "lookup", 0),
            new Load(Subject.LOOKUPS, "lookup", 0),
            new Load(Subject.WATCHES_ALONE, "watch", SMALL),
            new Load(Subject.WATCHES, "watch", SMALL),
            new Load(Subject.LOCKS_ALONE, "lock", 0),
            new Load(Subject.LOCKS, "lock", 0),
            new Load(Subject.WRITES_ALONE, "write", SMALL),
            new Load(Subject.WRITES, "write", SMALL),
            new Load(Subject.LARGE_WATCHES_ALONE, "watch", LARGE),
            new Load(Subject.LARGE_WRITES_ALONE, "write", LARGE),
            new Load(Subject.LARGE_WRITES, "write", LARGE));
}
