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
}
