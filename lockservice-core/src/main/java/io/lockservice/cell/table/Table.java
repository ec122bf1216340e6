package io.lockservice.cell.table;

/**
 * A part of the replicated state. The digest and the heap count of the state both come from one list of tables, so nothing can be
 * replicated without being counted.
 */
public interface Table {
    /** The sum of the hashes of all records. Cheap. */
    long sum();

    /** {@link #sum}, recomputed from the records. */
    long recomputedSum();

    /**
     * The approximate heap use in bytes, with what a replica or its leader keeps for each record elsewhere. Cheap. It depends only on
     * the records, so it is the same after a restart.
     */
    long heapBytes();

    /** The part of {@link #heapBytes} that a {@link io.lockservice.api.SessionOwner} is charged. A table with a limit of its own charges nobody. */
    default long heapBytesOf(String owner) {
        return 0;
    }
}
