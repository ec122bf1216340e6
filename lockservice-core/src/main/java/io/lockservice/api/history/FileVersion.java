package io.lockservice.api.history;

import io.lockservice.api.Name;
import io.lockservice.api.NodeKind;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One version of a file or directory, with the change that produced it. A deletion is a version without content.
 *
 * @param kind file or directory; for a deletion, the kind of the deleted node
 * @param revision the revision of the change. It may be inexact for a change that predates the file's recorded history: it is then a later
 *     revision at which the file still had this content
 * @param timeMs the time of the change, in milliseconds since 1970; 0 if unknown
 * @param principal who made the change; null if unknown, or if the change came from the cell itself
 * @param length the length of the content, in bytes
 * @param checksum the checksum of the content, as in a node's stat
 * @param isCurrent whether this is the newest version of the name
 * @param hasPrevious whether the caller can look up what preceded this change, be it an earlier version or no node at all
 */
public record FileVersion(
        Name name,
        Change change,
        NodeKind kind,
        long revision,
        long timeMs,
        @Nullable String principal,
        int length,
        long checksum,
        boolean isCurrent,
        boolean hasPrevious) {
    /** The kind of change that produced a version. */
    public enum Change {
        CREATED,
        /** The content was replaced. A creation is also reported as {@code WRITTEN} if the state before it is not in the history. */
        WRITTEN,
        DELETED;

        /** The name in JSON. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
