package io.lockservice.cell.snapshot;

import java.util.function.BiConsumer;

/**
 * The replicated state at one moment, held as references to immutable records. The state can change while the snapshot
 * is written, and any thread may read the snapshot.
 */
public interface StateSnapshot {
    /**
     * Passes every record to {@code sink} as key and value, in ascending order of the keys' unsigned bytes. No key
     * occurs twice.
     */
    void forEach(BiConsumer<byte[], byte[]> sink);

    /** {@code StateMachine.digest()} at that moment. */
    long digest();

    /** The revision at that moment. */
    long revision();

    /** The epoch at that moment. */
    long epoch();

    /** The limit for the state that the smallest heap of the cell has set, or 0 if there is none. */
    default long heapLimitBytes() {
        return 0;
    }
}
