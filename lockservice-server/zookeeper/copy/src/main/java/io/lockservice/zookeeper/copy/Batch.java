package io.lockservice.zookeeper.copy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Collects what fits into one multi, and starts a job for each multi that is full. */
final class Batch<T> {
    /** A quarter of the longest request that a server takes by default. */
    static final int BYTES = 256 << 10;

    /** Every cell takes a multi of this size, whatever its {@code calls.maxParts}. */
    private static final int OPERATIONS = 128;

    private final Window window;
    private final Function<List<T>, CompletableFuture<?>> send;
    private List<T> items = new ArrayList<>();
    private long bytes;

    Batch(Window window, Function<List<T>, CompletableFuture<?>> send) {
        this.window = window;
        this.send = send;
    }

    void add(T item, long itemBytes) {
        addTogether(List.of(item), itemBytes);
    }

    void addTogether(List<T> more, long moreBytes) {
        if (items.size() + more.size() > OPERATIONS || bytes + moreBytes > BYTES) {
            flush();
        }
        items.addAll(more);
        bytes += moreBytes;
    }

    private void flush() {
        List<T> full = items;
        if (!full.isEmpty()) {
            window.start(bytes + (long) Window.REQUEST_BYTES * full.size(), () -> send.apply(full));
        }
        items = new ArrayList<>();
        bytes = 0;
    }

    /** Sends the rest, and waits for all jobs of the window. */
    void finish() {
        flush();
        window.await();
    }
}
