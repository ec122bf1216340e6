package io.lockservice.request;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where a session was opened. The session keeps it as an entry of its metadata, which every version can store. Commands
 * depend on its layout.
 *
 * @param host the name that the client gave for its machine, or null
 * @param address the client's address as the replica saw it; null if an earlier version has opened the session
 */
public record SessionOrigin(@Nullable String host, @Nullable String address) {
    public static final SessionOrigin UNKNOWN = new SessionOrigin(null, null);

    /** Longer than any key that a client may send. Replicas of earlier versions show it, so it explains itself. */
    private static final String KEY = "the address that the replica saw, and the host that the client named";

    /** Reads the origin from the metadata of a session in the state. */
    public static SessionOrigin in(Map<String, String> stored) {
        String value = stored.get(KEY);
        if (value == null) {
            return UNKNOWN;
        }
        int space = value.indexOf(' ');
        return space < 0
                ? new SessionOrigin(null, value)
                : new SessionOrigin(value.substring(space + 1), value.substring(0, space));
    }

    /** The client's metadata with its origin. */
    public static Map<String, String> stored(Map<String, String> sent, @Nullable String host, String address) {
        Map<String, String> stored = new LinkedHashMap<>(sent);
        stored.put(KEY, host == null ? address : address + " " + host);
        return stored;
    }

    /** The metadata as the client has sent it. */
    public static Map<String, String> sent(Map<String, String> stored) {
        Map<String, String> sent = new LinkedHashMap<>(stored);
        sent.remove(KEY);
        sent.remove(LockCaller.KEY);
        return sent;
    }
}
