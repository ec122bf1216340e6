package io.lockservice.cell.table;

import io.lockservice.wire.Hash64;

/**
 * How much heap the state may take, as a leader has written it into the log. The leader refuses requests above the limit, but some
 * parts of the state also grow through commands that it never refuses. Those parts drop their oldest entries to stay within a share
 * of this limit. All replicas must drop the same, so they cannot ask their own heaps.
 */
public final class HeapLimit implements Table {
    private long bytes;

    /** The limit in bytes, or 0 if no leader has set one. */
    public long bytes() {
        return bytes;
    }

    /** Sets {@link #bytes}. */
    public void set(long limitBytes) {
        bytes = limitBytes;
    }

    /** What the event log may take, and also what all inboxes may take together. */
    public long shareBytes() {
        return bytes == 0 ? Long.MAX_VALUE : shareOf(bytes);
    }

    /** {@link #shareBytes} for a limit of {@code limitBytes}. */
    public static long shareOf(long limitBytes) {
        return limitBytes / 4;
    }

    /** Without a limit the digest is that of versions that know none. */
    @Override
    public long sum() {
        return bytes == 0 ? 0 : new Hash64().add("heap").add(bytes).value();
    }

    @Override
    public long recomputedSum() {
        return sum();
    }

    @Override
    public long heapBytes() {
        return 0;
    }
}
