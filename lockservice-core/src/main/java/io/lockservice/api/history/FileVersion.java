package io.lockservice.api.history;

import io.lockservice.api.Name;
import io.lockservice.api.NodeKind;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One version of a file or directory, with the change that has made it. A deletion is a version without content.
 *
 * @param kind after a deletion, what the node was
 * @param revision of the change. For a change from before the history began, it can be a later one at which the file had this content
 * @param timeMs of the change, in milliseconds since 1970; 0 if unknown
 * @param principal who has made the change; null if unknown, or if the cell has
 * @param length of the content, in bytes
 * @param checksum as in a stat
 * @param isCurrent whether this is the newest version of the name
 * @param hasPrevious whether the caller can read what the name held before, or that it did not exist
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
    /** What has made a version. */
    public enum Change {
        CREATED,
        /** Also the oldest version that is kept, however it was made. */
        WRITTEN,
        DELETED;

        /** The name in JSON. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
