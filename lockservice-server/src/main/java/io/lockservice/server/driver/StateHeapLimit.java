package io.lockservice.server.driver;

import io.lockservice.settings.MemoryBudget;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * How much of the heap the state of one replica may use. The replicas of one process share its heap equally.
 *
 * <p>Threading: any thread.
 */
final class StateHeapLimit {
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory();

    private static final AtomicInteger REPLICAS = new AtomicInteger();

    private StateHeapLimit() {}

    /** Called when a replica starts in this process. */
    static void join() {
        REPLICAS.incrementAndGet();
    }

    /** Called when a replica in this process has stopped. */
    static void leave() {
        REPLICAS.decrementAndGet();
    }

    static long limitBytes() {
        return new MemoryBudget(MAX_BYTES / Math.max(1, REPLICAS.get())).stateBytes();
    }
}
