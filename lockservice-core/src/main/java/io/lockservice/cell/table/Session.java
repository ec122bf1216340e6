package io.lockservice.cell.table;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A living session. The session itself is replicated; only the leader knows exactly how much of its lease is left.
 *
 * @param id identifies the session
 * @param client a display name; may be empty
 * @param leaseMs length of the lease in milliseconds
 * @param metadata anything the client wants to show to others, in the client's order
 * @param closeAfterMs 0, or for a closing session the time to its end from the close request, or from the leader's last note.
 *     Keep-alives do not extend a closing session
 * @param caches whether the session may cache what it reads
 * @param principal whose it is, as in {@link io.lockservice.api.ClientCall#principal}. Empty if it is anonymous, or if it has not written
 *     since the ACLs became strict
 * @param turn see {@link io.lockservice.api.Request.Guard.Turn}
 * @param leaseLeftMs what was left of the lease at the leader's last note, or 0 if the next leader must give the full lease
 */
public record Session(
        String id,
        String client,
        long leaseMs,
        Map<String, String> metadata,
        long closeAfterMs,
        boolean caches,
        String principal,
        long turn,
        long leaseLeftMs) {
    /** Copies {@code metadata}. */
    public Session {
        metadata = Collections.unmodifiableMap(new LinkedHashMap<>(metadata));
    }

    /** A session without a known principal. */
    public Session(
            String id, String client, long leaseMs, Map<String, String> metadata, long closeAfterMs, boolean caches) {
        this(id, client, leaseMs, metadata, closeAfterMs, caches, "", 0, 0);
    }

    /** The same session with a known principal. */
    public Session of(String owner) {
        return new Session(id, client, leaseMs, metadata, closeAfterMs, caches, owner, turn, leaseLeftMs);
    }

    /** The same session at another turn. */
    public Session at(long next) {
        return new Session(id, client, leaseMs, metadata, closeAfterMs, caches, principal, next, leaseLeftMs);
    }

    /** The same session with another note of its lease. */
    public Session withLeaseLeft(long ms) {
        return new Session(id, client, leaseMs, metadata, closeAfterMs, caches, principal, turn, ms);
    }

    /**
     * The approximate heap use in bytes, without the session's locks, files, handles and events. About half of the fixed part is for the
     * lease and the acknowledgements at the leader, because every replica may come to lead.
     */
    public long heapBytes() {
        long bytes = 900 + 2L * ObjectSizes.of(id) + ObjectSizes.of(client) + ObjectSizes.of(principal);
        for (Map.Entry<String, String> each : metadata.entrySet()) {
            bytes += 56 + ObjectSizes.of(each.getKey()) + ObjectSizes.of(each.getValue());
        }
        return bytes;
    }

    /** Whether the session ends at a fixed time. */
    public boolean isClosing() {
        return closeAfterMs > 0;
    }

    /** The same session, closing. Closing it again can shorten the time until its end, but not extend it. */
    public Session closing(long afterMs) {
        long sooner = isClosing() ? Math.min(afterMs, closeAfterMs) : afterMs;
        return new Session(id, client, leaseMs, metadata, sooner, caches, principal, turn, 0);
    }
}
