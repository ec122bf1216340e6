package io.lockservice.cell.history;

import io.lockservice.api.Name;
import io.lockservice.api.NodeKind;
import io.lockservice.api.event.EventPosition;
import io.lockservice.cell.table.Heap;
import io.lockservice.wire.Hash64;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A version, and the change that has replaced it.
 *
 * @param position the revision of that change, and which of the revision's changes it is
 * @param replacedAt its time, in milliseconds since 1970
 * @param replacedBy its principal; null for the cell
 * @param owner the {@link io.lockservice.api.SessionOwner} that pays for the version; empty for nobody
 */
public record PastVersion(
        Name name,
        Version version,
        EventPosition position,
        long replacedAt,
        @Nullable String replacedBy,
        String owner) {
    /** The objects of a version, and its entries in the indexes. */
    private static final int FIXED_BYTES = 450;

    /** When the version was replaced. */
    public Mark until() {
        return new Mark(position.revision(), replacedAt);
    }

    /** The approximate heap use. It decides which versions a command drops, so it is a part of the log's format. */
    public long heapBytes() {
        return FIXED_BYTES
                + version.content().length()
                + version.acl().heapBytes()
                + Heap.of(name)
                + Heap.of(version.author())
                + Heap.of(replacedBy)
                + Heap.of(owner);
    }

    /** Whether the content matches its checksum. */
    public boolean hasItsContent() {
        return version.kind() != NodeKind.FILE || Hash64.fnv1a(version.content().bytes()) == version.checksum();
    }

    /** What the version adds to the digest if its content matches its checksum, otherwise 1. */
    public long recomputedHash() {
        return hasItsContent() ? hash() : 1;
    }

    long hash() {
        Hash64 hash = new Hash64()
                .add(name.path())
                .add(version.kind() == null ? "" : version.kind().label());
        version.acl().addTo(hash.add(version.checksum()).add(version.content().length()));
        hash.add(version.since().revision()).add(version.since().timeMs());
        hash.add(position.revision()).add(position.index()).add(replacedAt);
        return hash.add(Objects.requireNonNullElse(version.author(), ""))
                .add(Objects.requireNonNullElse(replacedBy, ""))
                .add(owner)
                .value();
    }
}
