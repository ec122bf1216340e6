package io.lockservice.api.event;

import io.lockservice.api.Stat;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One change, produced by applying a command.
 *
 * @param revision the revision of the change
 * @param index the position among the events of that revision, from 1
 * @param type what happened
 * @param name the node, or null for {@link Type#SESSION_EXPIRED}
 * @param stat the node after the change. For a deleted node, this is its last stat if it had a {@linkplain Stat#ledger ledger} (the extra
 *     metadata of a ZooKeeper znode), and otherwise null
 * @param session the session concerned, or null if the type has none
 * @param token the grant's token, or 0 if the type has none
 * @param readAcl the ACL that protected the node at the time of the event. Null if there was none, or if the cell has no strict ACLs.
 *     Always null in clients
 * @param time when it happened, in milliseconds since 1970; 0 if the cell was not recording timestamps
 * @param principal who caused it; null if the cell did, or if that is unknown
 * @param client the display name of {@code session}, or null if it has none
 */
public record Event(
        long revision,
        int index,
        Type type,
        @Nullable String name,
        @Nullable Stat stat,
        @Nullable String session,
        long token,
        @Nullable String readAcl,
        long time,
        @Nullable String principal,
        @Nullable String client) {
    /** Returns a copy of this event with another stat. */
    public Event withStat(Stat other) {
        return new Event(revision, index, type, name, other, session, token, readAcl, time, principal, client);
    }

    /** Returns a copy without the principal and the client name, for a caller that must not learn them. */
    public Event withoutNames() {
        return new Event(revision, index, type, name, stat, session, token, readAcl, time, null, null);
    }

    /** The kind of change that an event reports. */
    public enum Type {
        /** A node was created. */
        NODE_CREATED,
        /** A file was written. */
        CONTENT_CHANGED,
        /** A node was removed. */
        NODE_DELETED,
        /** The node's ACL names changed, or its attributes changed without a write to its content. */
        ACL_CHANGED,
        /** A lock was granted. */
        LOCK_ACQUIRED,
        /** A session no longer holds a lock, for whatever reason. */
        LOCK_RELEASED,
        /** A session asked for a lock and did not get it at once. */
        LOCK_REQUESTED,
        /** A session's lease expired. */
        SESSION_EXPIRED;

        private final String label = name().toLowerCase(Locale.ROOT).replace('_', '-');

        /** The name used in JSON. */
        public String label() {
            return label;
        }
    }
}
