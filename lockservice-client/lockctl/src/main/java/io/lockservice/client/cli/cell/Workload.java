package io.lockservice.client.cli.cell;

import java.util.Locale;

/** The operation that every client of a benchmark repeats. */
enum Workload {
    /** Acquires and releases a lock of its own. */
    LOCK_CYCLE,
    /** Writes a file of its own. */
    WRITE,
    /** Reads a file of its own, linearizably. */
    READ;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
