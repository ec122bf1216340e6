package io.lockservice.cell.history;

import io.lockservice.api.Content;
import io.lockservice.api.NodeKind;
import io.lockservice.cell.table.Acl;
import org.jspecify.annotations.Nullable;

/**
 * What a name holds for a while: a permanent file, a permanent directory, or nothing.
 *
 * @param kind null for nothing
 * @param acl the last ACLs that the node had with this content
 * @param since from when on it is known to hold this
 * @param author who made that change; null if unknown, or if the cell did
 */
public record NodeVersion(
        @Nullable NodeKind kind,
        Content content,
        long checksum,
        Acl acl,
        RevisionAndTime since,
        @Nullable String author) {
    /** Whether both have the same kind and content. */
    public boolean isSameAs(NodeVersion other) {
        return kind == other.kind && checksum == other.checksum && content.equals(other.content);
    }
}
