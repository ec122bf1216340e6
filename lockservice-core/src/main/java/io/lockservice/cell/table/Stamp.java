package io.lockservice.cell.table;

import io.lockservice.api.ClientCall;
import io.lockservice.wire.Hash64;
import org.jspecify.annotations.Nullable;

/** When a node was created and written, and by whom. {@link io.lockservice.api.Stat} describes the fields. */
public record Stamp(
        long createdAt, long modifiedAt, @Nullable String modifiedBy) {
    /** The stamp of a node that has not changed since the cell began to record times. */
    public static final Stamp NONE = new Stamp(0, 0, null);

    /** The stamp of a new node. {@code time} is 0 if the cell records no times. */
    public static Stamp created(long time, @Nullable String principal) {
        return time == 0 ? NONE : new Stamp(time, time, principal);
    }

    /** The stamp after a write of the content. */
    public Stamp written(long time, @Nullable String principal) {
        return time == 0 ? this : new Stamp(createdAt, time, principal);
    }

    public boolean isKnown() {
        return modifiedAt != 0;
    }

    /** Adds nothing for {@link #NONE}, because earlier versions must get the same hash. */
    void addTo(Hash64 hash) {
        if (isKnown()) {
            hash.add(createdAt).add(modifiedAt).add(modifiedBy == null ? "" : modifiedBy);
        }
    }

    long heapBytes() {
        return !isKnown() ? 0 : 32 + (ClientCall.ANONYMOUS.equals(modifiedBy) ? 0 : ObjectSizes.of(modifiedBy));
    }
}
