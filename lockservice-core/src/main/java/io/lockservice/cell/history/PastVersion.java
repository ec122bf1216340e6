package io.lockservice.cell.history;

import io.lockservice.api.Name;
import io.lockservice.api.NodeKind;
import io.lockservice.api.event.EventPosition;
import io.lockservice.cell.table.ObjectSizes;
import io.lockservice.wire.Hash64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A version, and the change that has replaced it.
 *
 * @param position the revision of that change, and which of the revision's changes it is
 * @param replacedAt its time, in milliseconds since 1970
 * @param replacedBy its principal; null for the cell
 * @param owner the {@link io.lockservice.api.SessionOwner} that pays for the version; empty for nobody
 * @param laterAcls the ACLs for reading of deleted nodes that have protected the name since. They also count for its older versions
 */
public record PastVersion(
        Name name,
        NodeVersion version,
        EventPosition position,
        long replacedAt,
        @Nullable String replacedBy,
        String owner,
        List<String> laterAcls) {
    /** The objects of a version, and its entries in the indexes. */
    private static final int FIXED_BYTES = 450;

    /** A version that has just been replaced. */
    public PastVersion(
            Name name,
            NodeVersion version,
            EventPosition position,
            long replacedAt,
            @Nullable String replacedBy,
            String owner) {
        this(name, version, position, replacedAt, replacedBy, owner, List.of());
    }

    PastVersion protectedBy(String readAcl) {
        List<String> all = Stream.concat(laterAcls.stream(), Stream.of(readAcl)).toList();
        return new PastVersion(name, version, position, replacedAt, replacedBy, owner, all);
    }

    /** The command that has replaced the version. {@link History#until} says when clients saw that. */
    public RevisionAndTime until() {
        return new RevisionAndTime(position.revision(), replacedAt);
    }

    /** The approximate heap use. It decides which versions a command drops, so it is a part of the log's format. */
    public long heapBytes() {
        long ofAcls = 0;
        for (String acl : laterAcls) {
            ofAcls += 40L + ObjectSizes.of(acl);
        }
        return FIXED_BYTES
                + ofAcls
                + version.content().length()
                + version.acl().heapBytes()
                + ObjectSizes.of(name)
                + ObjectSizes.of(version.author())
                + ObjectSizes.of(replacedBy)
                + ObjectSizes.of(owner);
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
        laterAcls.forEach(hash::add);
        return hash.add(Objects.requireNonNullElse(version.author(), ""))
                .add(Objects.requireNonNullElse(replacedBy, ""))
                .add(owner)
                .value();
    }
}
